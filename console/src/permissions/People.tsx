import { useId, useState } from "preact/hooks";
import type { Api } from "../api";
import { kindOf, useAccounts } from "../domain/Accounts";
import { useResource } from "../polling";
import { plain } from "../text";
import type { FieldForm } from "../ui/Field";
import { Failure, Name } from "../ui/parts";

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

/** Beyond this, the list has a filter, and shows the first matches. */
const rowsMax = 12;

function People({ choice, value, change }: { choice: Choice; value: string; change: (value: string) => void }) {
  const [users, groups] = [useResource<Api["UserReport"][]>("users", 0), useResource<Api["GroupReport"][]>("groups", 0)];
  const [filter, setFilter] = useState("");
  const id = useId();
  const { domain, found, error } = useAccounts(filter);
  // An account of the domain keeps its row when the search moves on.
  const [chosen, setChosen] = useState<Row[]>([]);
  if (!users.value || !groups.value) return <Failure error={users.error ?? groups.error} />;

  const levels = new Map(levelsOf(value));
  const ofDomain = found.map((one) => ({ name: one.name, kind: kindOf(one) }));
  const rows = [...rowsOf(users.value, groups.value), ...(choice.listed ?? []), ...ofDomain, ...chosen];
  const all = [...new Map(rows.map((row) => [row.name, row])).values()];
  const isWanted = ({ name }: Row) => name.toLowerCase().includes(filter.toLowerCase()) || found.some((one) => one.name === name);
  const matches = all.filter((row) => !levels.has(row.name) && isWanted(row));
  const shown = new Set(matches.slice(0, rowsMax));
  function set(name: string, access: string) {
    setChosen([...chosen, ...ofDomain.filter((row) => row.name === name)]);
    const others = [...levels].filter(([other]) => other !== name);
    change(JSON.stringify(access ? [...others, [name, access]] : others));
  }
  return (
    <fieldset class="people">
      <legend>People</legend>
      {(domain || all.length > rowsMax) && (
        <input
          type="search"
          aria-label="Find a user or group"
          placeholder={domain ? `Find a user or group, also in ${domain}` : "Find a user or group"}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
      )}
      {all
        .filter((row) => levels.has(row.name) || shown.has(row))
        .map(({ name, kind }, at) => (
          <div key={name}>
            <label for={`${id}-${at}`}>
              <Name of={name} />
            </label>
            <small>{kind === "everyone" ? "" : kind}</small>
            <select id={`${id}-${at}`} value={levels.get(name) ?? ""} onInput={(event) => set(name, event.currentTarget.value)}>
              <option value="">Not listed</option>
              {choice.levels(kind).map(([access, label]) => (
                <option value={access}>{plain(label)}</option>
              ))}
            </select>
          </div>
        ))}
      {matches.length > rowsMax && <small>{matches.length - rowsMax} more; type a name to find them.</small>}
      <Failure error={error} />
    </fieldset>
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
