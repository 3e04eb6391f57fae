import { useState } from "preact/hooks";
import { type Api, url } from "../api";
import { link, parameter } from "../place";
import { useResource } from "../polling";

const pageEntries = 200;

/** The order and the search. They are part of the page's address. */
export const viewOf = () => ({
  sort: parameter("sort"),
  descending: parameter("descending"),
  find: parameter("find"),
  below: parameter("below"),
});

/** A link to a folder, in the same order. */
export const folderLink = (path: string, at: string, change: Partial<ReturnType<typeof viewOf>> = {}) =>
  link(at ? "snapshots" : "files", { path, at, ...viewOf(), find: "", below: "", ...change });

/** One page of a directory at a point in time, or of its current state if `at` is empty. */
export function useDirectory(volume: string, path: string, at: string) {
  const { sort, descending, find, below } = viewOf();
  const descends = !!(below && find);
  const scope = url`volumes/${volume}/entries?path=${path}&at=${at}&find=${find}&below=${descends}`;
  const target = scope + url`&sort=${sort}&descending=${!!descending}&limit=${pageEntries}`;
  const [turned, setTurned] = useState({ target, cursors: [] as string[] });
  const cursors = turned.target === target ? turned.cursors : [];
  const listing = useResource<Api["EntryPage"]>(target + url`&cursor=${cursors.at(-1)}`, at || descends ? 0 : 5);
  const next = listing.value?.next;
  return {
    volume,
    path,
    at,
    scope,
    listing,
    back: cursors.length > 0 ? () => setTurned({ target, cursors: cursors.slice(0, -1) }) : undefined,
    forth: next ? () => setTurned({ target, cursors: [...cursors, next] }) : undefined,
  };
}
