import { type Api, ask, url } from "../api";
import { Job } from "../permissions/Job";
import { withoutUndoField } from "../permissions/Permissions";
import { previewAccess } from "../permissions/Preview";
import { useResource } from "../polling";
import { command, plain } from "../text";
import { Advice } from "../ui/Advice";
import { begin, Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge } from "../ui/parts";

type Report = Api["DomainReport"];
type Check = Api["DomainCheck"];

const tones = { ok: "good", warning: "warning", problem: "bad" } as const;
const textOf = ({ text, advice }: Check) => [text, advice].filter(Boolean).join("; ");
const listOf = (text: string) => text.split(/[\s,]+/).filter(Boolean);

export const Checks = ({ of }: { of: Check[] }) => (
  <>
    {of.map((check) => (
      <p>
        <Badge tone={tones[check.result]} text={check.result} /> {plain(textOf(check))}
        <Advice text={check.advice} />
      </p>
    ))}
  </>
);

export const credentials = {
  user: { label: "Domain administrator", value: "Administrator", hint: "Any user who may create and change computers." },
  password: { label: "Password", type: "password", hint: "It is used once, and not stored." },
} as const;

const servers = { label: "Controllers", optional: true, advanced: true, hint: "Separated by commas. Leave empty to find them in DNS." };

/** What the test after a change has found wrong; null for nothing, so that the form closes. */
export function findings({ checks }: Report) {
  const found = checks.filter((check) => check.result !== "ok");
  return found.length > 0 ? <Checks of={found} /> : null;
}

function letWrite({ name: volume, history }: Api["VolumeReport"], group: string) {
  const requestOf = (withoutUndo: string) => ({ write: [group], recursive: true, withoutUndo: !!withoutUndo });
  return action({
    title: `Let ${group} write in ${volume}`,
    intro: "Other shares, and folders that have their own ACL, stay as they are.",
    verb: "Save",
    fields: { withoutUndo: withoutUndoField(!!history) },
    command: ({ withoutUndo }) => command("permission set", ["/"], { write: group, recursive: true, yes: !!withoutUndo, volume }),
    preview: ({ withoutUndo }) => previewAccess(url`POST volumes/${volume}/permissions/preview?path=/`, requestOf(withoutUndo)),
    run: async ({ withoutUndo }) => (
      <Job volume={volume} begun={await ask(url`PATCH volumes/${volume}/permissions?path=/`, requestOf(withoutUndo))} />
    ),
  });
}

function LetWrite({ group }: { group: string }) {
  const volume = useResource<Api["VolumeReport"]>("volumes/files", 0).value;
  return <div>{volume && <Do needs="administrator" label="Let them write there" action={letWrite(volume, group)} />}</div>;
}

const joined = (domain: Report) => (
  <>
    <p>{plain(`Joined ${domain.realm}. Clients connect to \\\\${domain.names[0]}, not to an address.`)}</p>
    {findings(domain)}
    {domain.shortName && (
      <>
        <p>Everybody of the domain can now do what everyone may, such as read the default share.</p>
        <LetWrite group={`${domain.shortName}\\Domain Users`} />
      </>
    )}
  </>
);

type Values = Record<"domain" | "name" | "servers" | "ou" | "replace", string>;
const targetOf = (values: Values) => ({ ...values, servers: listOf(values.servers), replace: !!values.replace });
const joinCommand = ({ domain, name, servers, ou, replace }: Values, more: Record<string, string | boolean>) =>
  command("domain join", [domain], { name, ou, server: listOf(servers), replace: !!replace, ...more });

const finish = (values: Values, checks: Check[]) =>
  action({
    title: `Join ${values.domain}`,
    intro: "All users of the domain will get the access that everyone has. By default, everyone may read the first share.",
    details: <Checks of={checks} />,
    verb: "Join",
    fields: credentials,
    command: ({ user }) => joinCommand(values, { user }),
    run: async (given) => joined(await ask("POST domain", { target: targetOf(values), ...given })),
  });

export const join = (old: Report) =>
  action({
    title: "Check the domain",
    intro: "DNS, the clock and the name are checked first. That needs no password, and changes nothing.",
    verb: "Check",
    fields: {
      domain: { label: "Domain", value: old.realm?.toLowerCase(), hint: "Its DNS name, such as corp.example.com." },
      name: { label: "Name of this server", value: old.names[0] ?? "nasgate", hint: "The host name that clients will use." },
      ou: { label: "Organizational unit", optional: true, advanced: true, hint: "Such as Servers/Storage." },
      servers,
      replace: {
        label: "Take over an existing computer account of that name",
        type: "checkbox",
        advanced: true,
        value: old.state === "joined",
      },
    },
    command: (values) => joinCommand(values, { "dry-run": true }),
    async run(values) {
      const checks = await ask<Check[]>("POST domain/checks", targetOf(values));
      const problems = checks.filter((check) => check.result === "problem");
      if (problems.length > 0) throw new Error(problems.map(textOf).join(". "));
      begin(finish(values, checks));
    },
  });

/** More than the gateway accepts, so a wrong file is refused there without being read whole. */
const keytabBytesMax = 1 << 20;

function KeytabFile({ change }: { change: (base64: string) => void }) {
  function read(file?: File) {
    const reader = new FileReader();
    reader.onload = () => change(`${reader.result}`.split(",")[1] ?? "");
    change("");
    if (file) reader.readAsDataURL(file.slice(0, keytabBytesMax));
  }
  return (
    <label class="field">
      Keytab
      <input type="file" required onChange={(event) => read(event.currentTarget.files?.[0])} />
    </label>
  );
}

export const importKeytab = action({
  title: "Import a keytab",
  intro: "For MIT Kerberos, or for a computer account that others have made. Its keys are not changed automatically.",
  verb: "Import",
  fields: {
    keytab: { label: "Keytab", editor: (_, change) => <KeytabFile change={change} /> },
    names: { label: "Host names", optional: true, advanced: true, hint: "Separated by commas. Leave empty for those of the keytab." },
    servers,
    plain: { label: "The realm is not Active Directory: its principals are the local users", type: "checkbox", advanced: true },
  },
  command: ({ names, servers, plain }) =>
    command("domain keytab import", ["FILE"], { name: listOf(names), server: listOf(servers), plain: !!plain }),
  run: async ({ keytab, names, servers, plain }) =>
    joined(await ask("PUT domain/keytab", { keytab, names: listOf(names), servers: listOf(servers), plain: !!plain })),
});
