import { useState } from "preact/hooks";
import { type Api, ask, type Refusal, url } from "../api";
import { command } from "../text";
import { Field, type FieldForm } from "../ui/Field";
import { action } from "../ui/Form";
import { matchesMax, Roster } from "../ui/Roster";

type User = Api["UserReport"];
type Group = Api["GroupReport"];
type Row = { name: string; key: string; isPrimary?: boolean };
type Choice = { rows: Row[]; value: string; change: (value: string) => void };

const teamGid = 100;

export const nameOf = (group: Group) => group.name ?? (group.gid === teamGid ? "default group" : `${group.gid}`);

const keysOf = (value: string): string[] => JSON.parse(value);

const withKey = (value: string, key: string, isOn: boolean) =>
  JSON.stringify([...keysOf(value).filter((other) => other !== key), ...(isOn ? [key] : [])]);

function Memberships({ title, label, rows, value, change }: Choice & { title: string; label: string }) {
  const [text, setText] = useState("");
  const chosen = new Set(keysOf(value));
  return (
    <Roster
      title={title}
      search={{ label, text, change: setText }}
      rows={rows}
      isListed={({ key }) => chosen.has(key)}
      noteOf={({ isPrimary }) => (isPrimary ? "primary group" : "")}
      empty="None yet. Type a name to add one."
      control={({ key, isPrimary }, id) => (
        <input
          id={id}
          type="checkbox"
          checked={chosen.has(key)}
          disabled={isPrimary}
          onInput={(event) => change(withKey(value, key, event.currentTarget.checked))}
        />
      )}
    />
  );
}

export const gidsOf = (value: string) => keysOf(value).map(Number);

/** The supplementary groups of a user. A few are quicker to tick than to search. */
export const groupsField = (groups: Group[], user?: User): FieldForm => ({
  label: "Groups",
  value: JSON.stringify(user?.groups.map(String) ?? []),
  editor(value, change) {
    const rows = groups.filter(({ gid }) => gid !== (user?.gid ?? teamGid)).map((group) => ({ name: nameOf(group), key: `${group.gid}` }));
    if (rows.length > matchesMax) return <Memberships title="Groups" label="Find a group" rows={rows} value={value} change={change} />;

    return rows.map(({ name, key }) => (
      <Field
        form={{ label: `Member of ${name}`, type: "checkbox" }}
        value={keysOf(value).includes(key) ? "on" : ""}
        change={(on) => change(withKey(value, key, !!on))}
      />
    ));
  },
});

/** Sends only the differences, so that what another administrator changes meanwhile is kept. */
export function editMembers(group: Group, users: User[]) {
  const target = group.name ?? `${group.gid}`;
  // After a refusal, the next attempt starts from what has been saved.
  const saved = new Set(group.members);
  function changeOf(value: string) {
    const wanted = new Set(keysOf(value));
    return { leaving: [...saved].filter((name) => !wanted.has(name)), joining: [...wanted].filter((name) => !saved.has(name)) };
  }
  const rows = () => users.map(({ name, gid }) => ({ name, key: name, isPrimary: gid === group.gid }));
  return action({
    title: `Members of ${nameOf(group)}`,
    intro: "A change applies within seconds, also to those who are connected.",
    verb: "Save",
    fields: {
      members: {
        label: "Members",
        value: JSON.stringify(group.members),
        editor: (value, change) => <Memberships title="Members" label="Find a user" rows={rows()} value={value} change={change} />,
      },
    },
    command({ members }) {
      const { leaving, joining } = changeOf(members);
      const lines = [
        ...leaving.map((name) => command("group remove-member", [target, name])),
        ...joining.map((name) => command("group add-member", [target, name])),
      ];
      return lines.join("\n") || command("group list");
    },
    async run({ members }) {
      const { leaving, joining } = changeOf(members);
      for (const name of leaving) {
        await ask(url`DELETE groups/${target}/members/${name}`).catch((refusal: Refusal) => {
          // Whoever has left meanwhile is no obstacle.
          if (refusal.status !== 404) throw refusal;
        });
        saved.delete(name);
      }
      for (const name of joining) {
        await ask(url`PUT groups/${target}/members/${name}`);
        saved.add(name);
      }
    },
  });
}
