import { useState } from "preact/hooks";
import type { Api } from "../api";
import { kindOf, useAccounts } from "../domain/Accounts";
import { useResource } from "../polling";
import { plain } from "../text";
import type { FieldForm } from "../ui/Field";
import { Failure } from "../ui/parts";
import { Roster } from "../ui/Roster";

type Entry = Api["PermissionEntry"];
type Kind = Entry["kind"];
type Row = { name: string; kind: Kind };

/** The access of each name that is listed. Pairs, because a user may be called __proto__. */
export type Levels = [name: string, access: Entry["access"]][];

export const levelsOf = (value: string): Levels => JSON.parse(value || "[]");

const namesWith = (levels: Levels, wanted: string) => levels.filter(([, access]) => access === wanted).map(([name]) => name);

/** The lists of a request that turns the first levels into the second. */
export function changeOf(before: Levels, after: Levels) {
  const [old, now] = [new Map(before), new Map(after)];
  const changed = after.filter(([name, access]) => old.get(name) !== access);
  const remove = [...old.keys()].filter((name) => !now.has(name));
  return { write: namesWith(changed, "write"), read: namesWith(changed, "read"), deny: namesWith(changed, "none"), remove };
}

/** The same as options of a command. */
export const optionsOf = (lists: Record<string, string[]>) =>
  Object.fromEntries(Object.entries(lists).map(([option, names]) => [option, names.join(",")]));

/** As the gateway writes them: with a prefix only where a name has several meanings. */
function rowsOf(users: Api["UserReport"][], groups: Api["GroupReport"][]): Row[] {
  const named = [...groups.flatMap((one) => (one.name ? [["group", one.name]] : [])), ...users.map((one) => ["user", one.name])] as [
    Kind,
    string,
  ][];
  const counts = new Map<string, number>();
  for (const name of ["everyone", "guests", ...named.map(([, name]) => name.toLowerCase())]) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [
    { name: counts.get("everyone") === 1 ? "everyone" : "*", kind: "everyone" },
    ...named.map(([kind, name]) => ({ kind, name: counts.get(name.toLowerCase()) === 1 ? name : `${kind}:${name}` })),
  ];
}

interface Choice {
  /** Entries that need not be among the users and groups. */
  listed?: Entry[];
  /** The choices beside "not listed". */
  levels: (kind: Kind) => [Entry["access"], string][];
}

function People({ choice, value, change }: { choice: Choice; value: string; change: (value: string) => void }) {
  const [users, groups] = [useResource<Api["UserReport"][]>("users", 0), useResource<Api["GroupReport"][]>("groups", 0)];
  const [filter, setFilter] = useState("");
  const { domain, found, error } = useAccounts(filter);
  if (!users.value || !groups.value) return <Failure error={users.error ?? groups.error} />;

  const levels = new Map(levelsOf(value));
  function set(name: string, access: string) {
    const others = [...levels].filter(([other]) => other !== name);
    change(JSON.stringify(access ? [...others, [name, access]] : others));
  }
  return (
    <>
      <Roster<Row>
        title="People"
        search={{
          label: "Find a user or group",
          placeholder: domain ? `Find a user or group, also in ${domain}` : undefined,
          text: filter,
          change: setFilter,
        }}
        rows={[...rowsOf(users.value, groups.value), ...(choice.listed ?? [])]}
        found={found.map((one) => ({ name: one.name, kind: kindOf(one) }))}
        isListed={({ name }) => levels.has(name)}
        noteOf={({ kind }) => (kind === "everyone" ? "all users" : kind)}
        empty='Nobody yet. Type a name, or "everyone".'
        control={({ name, kind }, id) => (
          <select id={id} value={levels.get(name) ?? ""} onInput={(event) => set(name, event.currentTarget.value)}>
            <option value="">Not listed</option>
            {choice.levels(kind).map(([access, label]) => (
              <option value={access}>{plain(label)}</option>
            ))}
          </select>
        )}
      />
      <Failure error={error} />
    </>
  );
}

export const readOrWrite: Choice["levels"] = () => [
  ["write", "Read and write"],
  ["read", "Read only"],
];

export const peopleField = (choice: Choice): FieldForm => ({
  label: "People",
  value: JSON.stringify((choice.listed ?? []).map(({ name, access }) => [name, access])),
  editor: (value, change) => <People choice={choice} value={value} change={change} />,
});
