import { Plus } from "lucide";
import { type Api, ask, roles, url } from "../api";
import { roleHint } from "../pages/Tokens";
import { useResource } from "../polling";
import { command } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";
import { kindOf, suggest } from "./Accounts";

type Given = Api["DomainRoleReport"];
const account = { label: "User or group", below: suggest() };

const setRole = (old?: Given) =>
  action({
    title: old ? `Edit the role of ${old.name}` : "Add role",
    verb: "Save",
    fields: {
      name: { ...account, value: old?.name, fixed: !!old },
      role: { label: "Role", value: old?.role, choices: roles.slice(1), hint: roleHint },
    },
    command: ({ name, role }) => command("domain role set", [name], { role }),
    run: ({ name, role }) => ask(url`PUT domain/roles?name=${name}`, { role }),
  });

const removeRole = ({ name, sid }: Given) =>
  action({
    title: `Remove the role of ${name}`,
    intro: "Whoever has no other role is logged out of the console.",
    verb: "Remove",
    command: () => command("domain role remove", [name]),
    run: () => ask(url`DELETE domain/roles?name=${sid}`),
  });

const unenrol = action({
  title: "Reset a second factor",
  intro: "The user is logged out of the console, and can then log in with the password alone and set up a new one.",
  verb: "Reset",
  grave: true,
  fields: { name: { label: "User", below: suggest("user") } },
  command: ({ name }) => command("user unenrol", [name]),
  run: ({ name }) => ask(url`DELETE users/${name}/second-factor`),
});

export const Roles = ({ isMember }: { isMember: boolean }) => (
  <Card
    title="Console roles"
    tools={
      isMember && (
        <>
          <Do needs="administrator" label="Reset second factor" action={unenrol} />
          <Do needs="administrator" label="Add role" icon={Plus} action={setRole()} />
        </>
      )
    }
  >
    <Table
      of={useResource<Given[]>("domain/roles", 10)}
      keyOf={(one) => one.sid}
      empty="Nobody of the domain has a role. Users without one see only their shared folders."
      columns={{ Name: (one) => one.name, Type: kindOf, Role: (one) => one.role }}
      actions={(one) => (
        <>
          {isMember && <Do needs="administrator" label="Edit" action={setRole(one)} />}
          <Do needs="administrator" label="Remove" action={removeRole(one)} />
        </>
      )}
    />
  </Card>
);

const block = action({
  title: "Block a user or group",
  intro: "Their sessions end at once, and their tickets are refused.",
  verb: "Block",
  grave: true,
  fields: { name: account },
  command: ({ name }) => command("domain block", [name]),
  run: (values) => ask("POST domain/blocked", values),
});

const unblock = (name: string) =>
  action({
    title: `Unblock ${name}`,
    verb: "Unblock",
    command: () => command("domain unblock", [name]),
    run: () => ask(url`DELETE domain/blocked?name=${name}`),
  });

export function Blocked({ of }: { of: Api["DomainReport"] }) {
  const value = [
    ...of.blocked.map((one) => ({ name: one.name, kind: kindOf(one) })),
    ...of.blockedNames.map((name) => ({ name, kind: "not confirmed: a group is blocked only when a controller answers" })),
  ];
  return (
    <Card title="Blocked accounts" tools={<Do needs="administrator" label="Block" icon={Plus} action={block} />}>
      <Table
        of={{ value }}
        keyOf={(one) => one.name}
        empty="None. A user who is disabled in the domain keeps access until the ticket ends, unless you block the user here."
        columns={{ Name: (one) => one.name, Type: (one) => one.kind }}
        actions={(one) => <Do needs="administrator" label="Unblock" action={unblock(one.name)} />}
      />
    </Card>
  );
}
