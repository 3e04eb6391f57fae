import { File, FileSymlink, Folder } from "lucide";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Api, ask, url } from "../api";
import { link } from "../place";
import { usePolling } from "../polling";
import { join, size, when } from "../text";
import { showFailure } from "../ui/Dialog";
import { Badge, Icon, Name } from "../ui/parts";
import { Table } from "../ui/Table";
import { download } from "./transfers";

type Entry = Api["FileEntry"];

const tones = { same: "calm", changed: "warning", deleted: "bad", new: "good" } as const;
const names = new Intl.Collator(undefined, { numeric: true });
const inOrder = (one: Entry, other: Entry) =>
  Number(other.type === "directory") - Number(one.type === "directory") || names.compare(one.name, other.name);

/** A directory at a point in time, or its current state if `at` is empty. */
export function useDirectory(volume: string, path: string, at: string) {
  const target = url`volumes/${volume}/files?path=${path}&at=${at}`;
  const [wanted, setWanted] = useState({ target, pages: 1 });
  const pages = wanted.target === target ? wanted.pages : 1;
  const listing = usePolling(`${pages} ${target}`, at || pages > 1 ? 0 : 5, async (signal) => {
    const all: Api["Listing"] = { items: [], next: 0 };
    for (let page = 0; page < pages && all.next !== null; page++) {
      const { items, next } = await ask<Api["Listing"]>(`GET ${target}&after=${all.next}`, undefined, signal);
      all.items.push(...items);
      all.next = next;
    }
    all.items.sort(inOrder);
    return all;
  });
  return { volume, path, at, listing, more: () => setWanted({ target, pages: pages * 2 }) };
}

interface Props {
  of: ReturnType<typeof useDirectory>;
  actions: (entry: Entry, path: string) => ComponentChildren;
}

export function Directory({ of: { volume, path, at, listing, more }, actions }: Props) {
  const parts = path.split("/").filter(Boolean);
  const linkTo = (to: string) => link(at ? "snapshots" : "files", { path: to, at });
  const nameOf = ({ name, type, fate }: Entry) => (
    <span class="named">
      <Icon of={type === "directory" ? Folder : type === "symbolicLink" ? FileSymlink : File} />
      {type === "directory" && fate !== "new" ? (
        <a href={linkTo(join(path, name))}>
          <Name of={name} />
        </a>
      ) : (
        <Name of={name} />
      )}
    </span>
  );
  return (
    <>
      <nav class="crumbs" aria-label="Path">
        {[volume, ...parts].map((name, depth) => (
          <a href={linkTo(`/${parts.slice(0, depth).join("/")}`)}>
            <Name of={name} />
          </a>
        ))}
      </nav>
      <Table
        of={listing}
        keyOf={(entry) => entry.name}
        empty="This folder is empty."
        columns={{
          Name: nameOf,
          Size: (entry) => entry.type === "file" && size(entry.bytes),
          Owner: (entry) => entry.owner,
          Modified: (entry) => when(entry.modified),
          ...(at && {
            Status: ({ fate, type }: Entry) =>
              fate &&
              !(fate === "same" && type === "directory") && <Badge tone={tones[fate]} text={fate === "same" ? "unchanged" : fate} />,
          }),
        }}
        actions={(entry) =>
          entry.fate !== "new" && (
            <>
              {entry.type === "file" && (
                <button type="button" onClick={() => download(volume, join(path, entry.name), at).catch(showFailure)}>
                  Download
                </button>
              )}
              {actions(entry, join(path, entry.name))}
            </>
          )
        }
      />
      {listing.value?.next && (
        <button type="button" onClick={more}>
          Show more (the {listing.value.items.length} oldest entries are shown)
        </button>
      )}
    </>
  );
}
