import { type Api, ask, url } from "../api";
import { undo } from "../permissions/Job";
import { command, plain } from "../text";
import { Advice } from "../ui/Advice";
import { Do } from "../ui/Dialog";
import { type Action, action } from "../ui/Form";
import { Badge, Name } from "../ui/parts";
import { describeOptions } from "./ShareForms";

type Report = Api["ImportReport"];
type Values = Record<"smbConf" | "exports" | "root" | "force", string>;

const states = { new: ["calm", "new"], made: ["good", "made"], exists: ["calm", "exists"], skipped: ["bad", "not made"] } as const;

const inWords = (detail: string) => detail.replace(/^options: (.*)/s, (_, options) => `options: ${describeOptions(options.split(":"))}`);

function Undo({ note, path }: { note: string; path: string }) {
  const [, at, volume] = note.match(/nasgate permission restore .* --at (\S+) --volume (\S+)$/) ?? [];
  return at && volume && Date.parse(at) ? (
    <span class="remedies">
      <Do needs="administrator" label="Restore permissions" action={undo(volume, { path }, at)} />
    </span>
  ) : null;
}

const Steps = ({ of }: { of: Report }) => (
  <>
    <p>
      <Name of={of.root} /> of the other server is the root of the volume.
    </p>
    {of.warnings?.map((warning) => (
      <p class="note warning">
        {plain(`Warning: ${warning}.`)}
        <Advice text={warning} />
      </p>
    ))}
    {of.items.map(({ kind, name, directory, state, problems, details, notes }) => (
      <div>
        <p>
          <Badge tone={states[state][0]} text={states[state][1]} /> {kind} <Name of={name} />
        </p>
        {[...problems, ...(state === "new" || state === "made" ? [`folder: ${directory}`, ...details.map(inWords)] : []), ...notes].map(
          (line) => (
            <p>
              <small>{plain(line)}</small>
              <Undo note={line} path={directory} />
            </p>
          ),
        )}
      </div>
    ))}
  </>
);

const commandOf = (volume: string, { smbConf, exports, root, force }: Values, dryRun: boolean) =>
  command("import", [], {
    "smb-conf": smbConf && "smb.conf",
    exports: exports && "exports",
    root,
    force: !!force,
    [dryRun ? "dry-run" : "yes"]: true,
    volume,
  });

const send = (volume: string, { root, force, ...files }: Values, dryRun: boolean) =>
  ask<Report>(url`POST volumes/${volume}/import`, { ...files, root: root || undefined, force: !!force, dryRun });

const make = (volume: string, values: Values, plan: Report): Action => ({
  title: "Make the new shares and exports",
  details: <Steps of={{ ...plan, items: plan.items.filter((item) => item.state === "new") }} />,
  verb: "Make",
  command: () => commandOf(volume, values, false),
  run: async () => <Steps of={await send(volume, values, false)} />,
});

export const importServer = (volume: string) =>
  action({
    title: "Import from another server",
    intro: "Add the users and copy the files first. Nothing is made before you have seen the plan.",
    verb: "Show the plan",
    fields: {
      smbConf: { label: "Text of smb.conf", type: "lines", optional: true },
      exports: { label: "Text of /etc/exports", type: "lines", optional: true },
      root: { label: "Directory there that is the root of the volume", optional: true, advanced: true, hint: "Such as /srv." },
      force: { label: "Also make what would lose a restriction", type: "checkbox", advanced: true },
    },
    command: (values) => commandOf(volume, values, true),
    async run(values) {
      const plan = await send(volume, values, true);
      return (
        <>
          <Steps of={plan} />
          {plan.items.some((item) => item.state === "new") && (
            <div>
              <Do needs="administrator" label="Make those that are new" action={make(volume, values, plan)} />
            </div>
          )}
        </>
      );
    },
  });
