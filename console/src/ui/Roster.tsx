import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { number } from "../text";
import { Name } from "./parts";

export const matchesMax = 8;

/** The rows whose names contain the text. The whole name comes first, so that "ann" is found among many "joanna". */
export function matching<Row extends { name: string }>(rows: Row[], text: string) {
  const wanted = text.trim().toLowerCase();
  const rankOf = ({ name }: Row) => (name.toLowerCase() === wanted ? 0 : name.toLowerCase().startsWith(wanted) ? 1 : 2);
  return rows.filter(({ name }) => name.toLowerCase().includes(wanted)).sort((one, other) => rankOf(one) - rankOf(other));
}

interface Search {
  label: string;
  placeholder?: string;
  text: string;
  change: (text: string) => void;
}

export const SearchBox = ({ label, placeholder = label, text, change }: Search) => (
  <input
    type="search"
    aria-label={label}
    placeholder={placeholder}
    autocomplete="off"
    autocapitalize="off"
    spellcheck={false}
    value={text}
    onInput={(event) => change(event.currentTarget.value)}
    // Enter would save the form around it.
    onKeyDown={(event) => event.key === "Enter" && event.preventDefault()}
  />
);

interface Props<Row> {
  title: string;
  search: Search;
  rows: Row[];
  /** What the gateway has found for the text, perhaps by another name. */
  found?: Row[];
  isListed: (row: Row) => boolean;
  noteOf: (row: Row) => string;
  control: (row: Row, id: string) => ComponentChildren;
  empty: string;
}

/** Shows the rows that are on a list, and above them those that a search finds. */
export function Roster<Row extends { name: string }>({ title, search, rows, found = [], isListed, noteOf, control, empty }: Props<Row>) {
  const id = useId();
  // A row that was changed stays when the search moves on, so that the change can be seen and taken back.
  const [changed, setChanged] = useState(new Map<string, Row>());
  const distinct = (some: Row[]) => [...new Map(some.map((row) => [row.name, row])).values()];
  const all = distinct([...rows, ...changed.values()]);
  const isSearching = search.text.trim() !== "";
  const matches = isSearching ? distinct([...matching([...all, ...found], search.text), ...found]) : [];
  const first = matches.slice(0, matchesMax);
  const listed = all.filter((row) => (isListed(row) || changed.has(row.name)) && !first.some(({ name }) => name === row.name));
  function show(row: Row) {
    const own = `${id}-${encodeURIComponent(row.name)}`;
    return (
      <div key={row.name} onInput={() => setChanged((known) => new Map(known).set(row.name, row))}>
        <label for={own}>
          <Name of={row.name} />
        </label>
        <small>{noteOf(row)}</small>
        {control(row, own)}
      </div>
    );
  }
  return (
    <fieldset class="people">
      <legend>{title}</legend>
      <SearchBox {...search} />
      {first.map(show)}
      {matches.length > matchesMax && <small>{number(matches.length - matchesMax)} more match. Type more of the name.</small>}
      {isSearching && matches.length === 0 && <small>No name matches.</small>}
      {isSearching && listed.length > 0 && <hr />}
      {listed.map(show)}
      {!isSearching && listed.length === 0 && <small>{empty}</small>}
    </fieldset>
  );
}
