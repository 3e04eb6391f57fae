import { Plus } from "lucide";
import { useState } from "preact/hooks";
import { type Api, ask, may, roles, url } from "../api";
import { useResource } from "../polling";
import { command, number, some } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge, Card, Person } from "../ui/parts";
import { matching, SearchBox } from "../ui/Roster";
import { Table } from "../ui/Table";
import { editMembers, gidsOf, groupsField, nameOf } from "./Members";
import { roleHint, Tokens } from "./Tokens";

type User = Api["UserReport"];
type Group = Api["GroupReport"];

/** More would push the groups and tokens far down the page. */
const usersMax = 20;
const password = {
  label: "Password",
  type: "password",
  autocomplete: "new-password",
  hint: "Administrators need at least 8 characters.",
} as const;

const rightsFields = (groups: Group[], user?: User) => ({
  role: { label: "Console role", value: user?.role, choices: roles, hint: `Every user can restore their own files. ${roleHint}` },
  groups: groupsField(groups, user),
});

const add = (groups: Group[]) =>
  action({
    title: "Add user",
    verb: "Add",
    fields: {
      name: { label: "Username" },
      password,
      uid: {
        label: "UID",
        type: "number",
        optional: true,
        hint: "Must match the UID on NFS clients. Leave empty to assign one that has never been used.",
      },
      ...rightsFields(groups),
    },
    command: ({ name, uid, role, groups }) =>
      command("user add", [name], { uid, role: role !== "none" && role, groups: gidsOf(groups).join() }),
    run: ({ name, password, uid, role, groups }) =>
      ask("POST users", { name, password, role, uid: uid ? Number(uid) : null, groups: gidsOf(groups) }),
  });

const change = (user: User, groups: Group[]) =>
  action({
    title: `Edit ${user.name}`,
    verb: "Save",
    fields: rightsFields(groups, user),
    command: (values) => command("user set", [user.name], { role: values.role, groups: [gidsOf(values.groups).join()] }),
    run: (values) => ask(url`PATCH users/${user.name}`, { role: values.role, groups: gidsOf(values.groups) }),
  });

const setPassword = ({ name }: User) =>
  action({
    title: `Set password for ${name}`,
    intro: "All sessions of this user are closed.",
    verb: "Save",
    fields: { password },
    command: () => command("user passwd", [name]),
    run: (values) => ask(url`PATCH users/${name}`, values),
  });

const unenrol = ({ name }: User) =>
  action({
    title: `Reset the second factor of ${name}`,
    intro: "The user is logged out of the console, and can then log in with the password alone and set up a new one.",
    verb: "Reset",
    grave: true,
    command: () => command("user unenrol", [name]),
    run: () => ask(url`DELETE users/${name}/second-factor`),
  });

const toggle = ({ name, disabled }: User) =>
  action({
    title: `${disabled ? "Enable" : "Disable"} ${name}`,
    intro: disabled ? "The user can log in again." : "All sessions of this user are closed, and the user can no longer log in.",
    verb: disabled ? "Enable" : "Disable",
    command: () => command(disabled ? "user enable" : "user disable", [name]),
    run: () => ask(url`PATCH users/${name}`, { disabled: !disabled }),
  });

const remove = (kind: "user" | "group", name: string) =>
  action({
    title: `Remove ${name}`,
    intro: "No files are deleted. This cannot be undone.",
    verb: "Remove",
    grave: true,
    command: () => command(`${kind} remove`, [name]),
    run: () => ask(url`DELETE ${kind}s/${name}`),
  });

const addGroup = action({
  title: "Add group",
  verb: "Add",
  fields: {
    name: { label: "Name" },
    gid: { label: "GID", type: "number", optional: true, hint: "Leave empty to assign one that has never been used." },
  },
  command: ({ name, gid }) => command("group add", [name], { gid }),
  run: ({ name, gid }) => ask("POST groups", { name, gid: gid ? Number(gid) : null }),
});

export function Users() {
  const users = useResource<User[]>("users", 10);
  const groups = useResource<Group[]>("groups", 10);
  const known = groups.value;
  const [text, setText] = useState("");
  const [showsAll, setShowsAll] = useState(false);
  const matches = matching(users.value ?? [], text);
  return (
    <>
      <Card title="Local users" tools={known && <Do needs="administrator" label="Add user" icon={Plus} action={add(known)} />}>
        {(text || matches.length > usersMax) && <SearchBox label="Filter by name" text={text} change={setText} />}
        <Table
          of={users}
          arrange={() => (showsAll ? matches : matches.slice(0, usersMax))}
          keyOf={(user) => user.name}
          empty={text ? "No name matches." : "No users."}
          columns={{
            Name: (user) => <Person name={user.name} />,
            UID: (user) => user.uid,
            Groups: (user) =>
              known
                ?.filter((group) => group.members.includes(user.name))
                .map(nameOf)
                .join(", "),
            Role: (user) => (user.disabled ? <Badge tone="bad" text="disabled" /> : user.role !== "none" && user.role),
          }}
          actions={(user) => (
            <>
              {known && <Do needs="administrator" label="Edit" action={change(user, known)} />}
              <Do needs="administrator" label="Password" action={setPassword(user)} />
              {user.hasSecondFactor && <Do needs="administrator" label="Reset second factor" action={unenrol(user)} />}
              <Do needs="administrator" label={toggle(user).verb} action={toggle(user)} />
              <Do needs="administrator" label="Remove" action={remove("user", user.name)} />
            </>
          )}
        />
        {!showsAll && matches.length > usersMax && (
          <button type="button" onClick={() => setShowsAll(true)}>
            Show all {number(matches.length)}
          </button>
        )}
      </Card>
      <Card title="Groups" tools={<Do needs="administrator" label="Add group" icon={Plus} action={addGroup} />}>
        <Table
          of={groups}
          keyOf={(group) => `${group.gid}`}
          empty="No groups."
          columns={{ Name: nameOf, GID: (group) => group.gid, Members: (group) => some(group.members) }}
          actions={(group) => (
            <>
              {users.value && <Do needs="administrator" label="Members" action={editMembers(group, users.value)} />}
              {group.name && <Do needs="administrator" label="Remove" action={remove("group", group.name)} />}
            </>
          )}
        />
      </Card>
      {may("administrator") && <Tokens />}
    </>
  );
}
