import { Plus } from "lucide";
import { type Api, ask } from "../api";
import { Blocked, Roles } from "../domain/Access";
import { Checks, credentials, findings, importKeytab, join } from "../domain/Join";
import { useResource } from "../polling";
import { command, plain, when } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card, Failure } from "../ui/parts";
import { Table } from "../ui/Table";

type Report = Api["DomainReport"];

export const rotate = action({
  title: "Rotate the keys",
  intro: "The computer account gets a new password. Earlier tickets stay valid.",
  verb: "Rotate",
  command: () => command("domain rotate"),
  run: async () => findings(await ask("POST domain/rotation")),
});

const computers = ({ computersAreEveryone }: Report) =>
  action({
    title: "Access of computers",
    intro: "Whoever administers a computer of the domain can act as its account.",
    verb: "Save",
    fields: {
      rule: {
        label: "Computers get",
        value: computersAreEveryone === false ? "named" : "everyone",
        choices: Object.entries({ named: "Only what names them or their groups", everyone: "Also what everyone may" }),
      },
    },
    command: ({ rule }) => command("domain computers", [rule]),
    run: ({ rule }) => ask("PUT domain/computers", { areEveryone: rule === "everyone" }),
  });

const leave = ({ realm }: Report) =>
  action({
    title: `Leave ${realm}`,
    intro: "All users of the domain lose access at once, also to this console. Their files stay. Delete the computer account afterwards.",
    verb: "Leave",
    grave: true,
    command: () => command("domain leave", [], { yes: true }),
    run: () => ask("DELETE domain?confirmed=true"),
  });

const alias = (old?: string, proposed?: string) =>
  action({
    title: old ? `Remove the name ${old}` : "Add a name",
    intro: old ? "Clients get no more tickets for it." : "Clients get tickets for it too. It also needs a record in DNS.",
    verb: old ? "Remove" : "Add",
    grave: !!old,
    fields: { name: { label: "Host name", value: old ?? proposed, fixed: !!old }, ...credentials },
    command: ({ name, user }) => command(`domain alias ${old ? "remove" : "add"}`, [name], { user }),
    run: async (values) => findings(await ask("POST domain/aliases", { ...values, remove: !!old })),
  });

export const addAlias = (name: string) => alias(undefined, name);

/** The test asks a controller and may take seconds, so the page does not wait for it. */
function Status({ of }: { of: Report }) {
  const tested = useResource<Report>("domain?test=true", 60);
  return (
    <>
      <Table
        of={{ value: [of] }}
        empty=""
        columns={{
          Domain: ({ realm, shortName }) => (shortName ? `${realm} (${shortName})` : realm),
          Account: (one) => one.account,
          "First id": (one) => one.firstId,
          Computers: (one) => one.sid && (one.computersAreEveryone === false ? "must be named" : "count as everyone"),
          "Keys changed": (one) => one.keysChanged && when(one.keysChanged),
        }}
      />
      <Failure error={tested.error} />
      <Checks of={(tested.value ?? of).checks} />
    </>
  );
}

const Names = ({ of }: { of: Report }) => (
  <Card title="Host names" tools={of.rotates && <Do needs="administrator" label="Add name" icon={Plus} action={alias()} />}>
    <Table
      of={{ value: of.names }}
      keyOf={(name) => name}
      empty=""
      columns={{ "Clients connect to": (name) => `\\\\${name}` }}
      actions={(name) => of.rotates && name !== of.names[0] && <Do needs="administrator" label="Remove" action={alias(name)} />}
    />
  </Card>
);

export function Domain() {
  const { value: domain, error } = useResource<Report>("domain", 10);
  if (!domain) return error ? <Failure error={error} /> : <p aria-busy="true">Loading…</p>;
  const isMember = domain.state === "joined";
  const tools = (
    <>
      <Do needs="administrator" label={isMember ? "Join again" : "Join a domain"} action={join(domain)} />
      {isMember && domain.rotates ? (
        <Do needs="administrator" label="Rotate keys" action={rotate} />
      ) : (
        <Do needs="administrator" label="Import keytab" action={importKeytab} />
      )}
      {isMember && domain.sid && <Do needs="administrator" label="Computers" action={computers(domain)} />}
      {isMember && <Do needs="administrator" label="Leave" action={leave(domain)} />}
    </>
  );
  return (
    <>
      <Card title="Membership" tools={tools}>
        {isMember ? (
          <Status of={domain} />
        ) : domain.state === "left" ? (
          <p>{plain(`This server has left ${domain.realm}. The files and permissions of its users are kept.`)}</p>
        ) : (
          <p>Join Active Directory, and its users connect with their own accounts and groups. Local users keep working.</p>
        )}
      </Card>
      {isMember && <Names of={domain} />}
      {domain.sid && <Roles isMember={isMember} />}
      {isMember && domain.sid && <Blocked of={domain} />}
    </>
  );
}
