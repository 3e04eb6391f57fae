import { useEffect, useState } from "preact/hooks";
import { Field } from "../ui/Field";
import { folderLink, viewOf } from "./listing";

const typingMilliseconds = 300;
const orders: [string, string][] = [
  ["name", "Name, A to Z"],
  ["name descending", "Name, Z to A"],
  ["size descending", "Largest first"],
  ["size", "Smallest first"],
  ["time descending", "Newest first"],
  ["time", "Oldest first"],
];

/** Searches and sorts a folder. */
export function Search({ path, at }: { path: string; at: string }) {
  const view = viewOf();
  const [text, setText] = useState(view.find);
  const go = (change: Partial<typeof view>) => location.replace(folderLink(path, at, { ...viewOf(), ...change }));
  useEffect(() => setText(view.find), [view.find, path]);
  useEffect(() => {
    const timer = text === view.find ? 0 : setTimeout(() => go({ find: text }), typingMilliseconds);
    return () => clearTimeout(timer);
  }, [text, path, at]);
  function sort(order: string) {
    const [sort, descending] = order.split(" ");
    go({ sort, descending: descending ? "on" : "" });
  }
  return (
    <search>
      <input
        type="search"
        aria-label="Search by name"
        placeholder="Search by name, or *.pdf"
        maxLength={255}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <Field form={{ label: "Include subfolders", type: "checkbox" }} value={view.below} change={(below) => go({ below })} />
      <select
        aria-label="Order"
        value={`${view.sort || "name"}${view.descending && " descending"}`}
        onInput={(event) => sort(event.currentTarget.value)}
      >
        {orders.map(([value, label]) => (
          <option value={value}>{label}</option>
        ))}
      </select>
    </search>
  );
}
