import { ArrowDown, ArrowUp, File, FileSymlink, Folder } from "lucide";
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Api } from "../api";
import { count, join, number, ownerName, parentOf, plain, size, when } from "../text";
import { showFailure } from "../ui/Dialog";
import { Badge, Icon, Name } from "../ui/parts";
import { Table } from "../ui/Table";
import { download, downloadArchive } from "./downloads";
import { beginDrag } from "./dropping";
import { folderLink, type useDirectory, viewOf } from "./listing";
import type { Chosen } from "./RowActions";
import { Search } from "./Search";

type Entry = Api["FileEntry"];
type Listed = ReturnType<typeof useDirectory>;

const partialName = /(^|\/)\.nasgate-upload-[0-9a-f]{16}$/;
const tones = { same: "calm", changed: "warning", deleted: "bad", new: "good" } as const;

export const iconOf = (type: Entry["type"]) => (type === "directory" ? Folder : type === "symbolicLink" ? FileSymlink : File);

export function Crumbs({ volume, path, linkTo }: { volume: string; path: string; linkTo: (path: string) => string }) {
  const parts = path.split("/").filter(Boolean);
  return (
    <nav class="crumbs" aria-label="Path">
      {[volume, ...parts].map((name, depth) => {
        const folder = `/${parts.slice(0, depth).join("/")}`;
        return (
          <a href={linkTo(folder)} data-folder={folder}>
            <Name of={name} />
          </a>
        );
      })}
    </nav>
  );
}

/** Says what a search or a count has left out. */
export function Gaps({ of }: { of?: { skipped: number; isComplete: boolean } }) {
  return (
    <>
      {of?.isComplete === false && <p class="note warning">This is incomplete: there are too many files. Try a folder further down.</p>}
      {!!of?.skipped && <p class="note calm">Not included: {count(of.skipped, "folder")} that you cannot open.</p>}
    </>
  );
}

/** A button that stays busy while the gateway prepares the download. */
export function Download({ label, begin, children }: { label: string; begin: () => Promise<void>; children?: ComponentChildren }) {
  const [isBusy, setBusy] = useState(false);
  async function click() {
    if (isBusy) return;
    setBusy(true);
    await begin().catch(showFailure);
    setBusy(false);
  }
  return (
    <button type="button" aria-busy={isBusy || undefined} onClick={click}>
      {children}
      {label}
    </button>
  );
}

/** The selected entries by name. They stay selected on other pages and in another order. */
function useSelection({ scope, listing, back, forth }: Listed) {
  const [state, setState] = useState({ scope, entries: new Map<string, Entry>() });
  const anchor = useRef("");
  const rows = listing.value?.items.filter((entry) => entry.fate !== "new") ?? [];
  const isAllShown = listing.value && !back && !forth;
  const kept = state.scope !== scope ? [] : isAllShown ? rows.filter((row) => state.entries.has(row.name)) : [...state.entries.values()];
  const entries = new Map(kept.map((entry) => [entry.name, entry]));
  function set(some: Entry[], isSelected: boolean) {
    for (const entry of some) isSelected ? entries.set(entry.name, entry) : entries.delete(entry.name);
    setState({ scope, entries });
  }
  // It is called later, when the user may be in another folder.
  const forget = ({ name }: Entry) => setState((now) => (now.scope === scope && now.entries.delete(name) ? { ...now } : now));
  function toggle(entry: Entry, isRange: boolean) {
    const ends = [rows.indexOf(entry), rows.findIndex((row) => row.name === anchor.current)];
    set(isRange && !ends.includes(-1) ? rows.slice(Math.min(...ends), Math.max(...ends) + 1) : [entry], !entries.has(entry.name));
    anchor.current = entry.name;
  }
  // A search can find a folder and what is in it. The folder stands for both.
  const isCovered = (name: string): boolean => name.includes("/") && [parentOf(name)].some((up) => entries.has(up) || isCovered(up));
  return { rows, entries, outermost: kept.filter((entry) => !isCovered(entry.name)), set, toggle, forget };
}

function SortLink({ title, by, path, at }: { title: string; by: string; path: string; at: string }) {
  const view = viewOf();
  const isChosen = (view.sort || "name") === by;
  const descending = (isChosen ? !view.descending : by !== "name") ? "on" : "";
  return (
    <a class="named" href={folderLink(path, at, { ...view, sort: by, descending })} aria-current={isChosen}>
      {title}
      {isChosen && <Icon of={view.descending ? ArrowDown : ArrowUp} />}
    </a>
  );
}

function Pages({ of: { listing, back, forth } }: { of: Listed }) {
  const page = listing.value;
  return (
    <span class="pages">
      {page && (back || forth) && page.items.length > 0 && `${number(page.offset + 1)}–${number(page.offset + page.items.length)} of `}
      {page && count(page.total, "item")}
      {(back || forth) &&
        Object.entries({ Previous: back, Next: forth }).map(([label, turn]) => (
          <button type="button" aria-disabled={!turn} onClick={turn}>
            {label}
          </button>
        ))}
    </span>
  );
}

interface Props {
  of: Listed;
  actions: (entry: Entry, chosen: Chosen) => ComponentChildren;
  /** The actions for the selection, beside its download. With them, rows can be dragged. */
  selectionActions?: (chosen: Chosen[]) => ComponentChildren;
}

export function Directory({ of, actions, selectionActions }: Props) {
  const { volume, path, at, listing } = of;
  const { rows, entries, outermost, set, toggle, forget } = useSelection(of);
  const top = useRef<HTMLDivElement>(null);
  const chosenOf = (entry: Entry): Chosen => ({
    path: join(path, entry.name),
    isFolder: entry.type === "directory",
    gone: () => forget(entry),
  });
  const downloadOf = ({ name, type }: Entry) => (type === "file" ? download : downloadArchive)(volume, join(path, name), at);
  const nameOf = (entry: Entry) => (
    <span class="named">
      <input
        type="checkbox"
        aria-label={`Select ${plain(entry.name)}`}
        disabled={entry.fate === "new"}
        checked={entries.has(entry.name)}
        onClick={(event) => toggle(entry, event.shiftKey)}
      />
      <Icon of={iconOf(entry.type)} />
      {entry.type === "directory" && entry.fate !== "new" ? (
        <a href={folderLink(join(path, entry.name), at)} draggable={false}>
          <Name of={entry.name} />
        </a>
      ) : (
        <Name of={entry.name} />
      )}
      {partialName.test(entry.name) && <Badge tone="calm" text="unfinished" />}
    </span>
  );
  const isPageSelected = rows.length > 0 && rows.every((row) => entries.has(row.name));
  const [only] = outermost.length === 1 ? outermost : [];
  const names = outermost.map((entry) => entry.name);
  const turnUp = (turn?: () => void) => turn && (() => [turn(), top.current?.scrollIntoView()]);
  return (
    <div class="directory" ref={top} data-folder={path}>
      <Crumbs volume={volume} path={path} linkTo={(folder) => folderLink(folder, at)} />
      <Search path={path} at={at} />
      <Gaps of={listing.value} />
      <div class="bar selection">
        <label class="named">
          <input type="checkbox" checked={isPageSelected} disabled={rows.length === 0} onClick={() => set(rows, !isPageSelected)} />
          {of.back || of.forth ? "Select page" : "Select all"}
        </label>
        {entries.size > 0 && (
          <>
            <b>{number(entries.size)} selected</b>
            <Download
              label="Download selected"
              begin={() => (only?.type === "file" ? downloadOf(only) : downloadArchive(volume, path, at, names))}
            />
            {selectionActions?.(outermost.map(chosenOf))}
            <button type="button" class="quiet" onClick={() => set([...entries.values()], false)}>
              Clear
            </button>
          </>
        )}
        <Pages of={of} />
      </div>
      <Table
        of={listing}
        keyOf={(entry) => entry.name}
        empty={viewOf().find ? "No name matches." : of.back ? "There is nothing more." : "This folder is empty."}
        heads={{
          Name: <SortLink title="Name" by="name" path={path} at={at} />,
          Size: <SortLink title="Size" by="size" path={path} at={at} />,
          Modified: <SortLink title="Modified" by="time" path={path} at={at} />,
        }}
        rowOf={(entry) => ({
          "data-folder": entry.type === "directory" ? join(path, entry.name) : undefined,
          class: entries.has(entry.name) ? "selected" : undefined,
          draggable: !!selectionActions,
          onDragStart: (event: DragEvent) => beginDrag(event, (entries.has(entry.name) ? outermost : [entry]).map(chosenOf)),
        })}
        columns={{
          Name: nameOf,
          // Without an owner, the folder may be listed but not entered, and only the names are known.
          Size: (entry) => entry.owner && entry.type === "file" && size(entry.bytes),
          Owner: (entry) => ownerName(entry.owner),
          Modified: (entry) => entry.owner && <time>{when(entry.modified)}</time>,
          ...(at && {
            Status: ({ fate, type }: Entry) =>
              fate &&
              !(fate === "same" && type === "directory") && <Badge tone={tones[fate]} text={fate === "same" ? "unchanged" : fate} />,
          }),
        }}
        actions={(entry) =>
          entry.fate !== "new" && (
            <>
              {(entry.type === "file" || entry.type === "directory") && <Download label="Download" begin={() => downloadOf(entry)} />}
              {actions(entry, chosenOf(entry))}
            </>
          )
        }
      />
      {rows.length > 0 && (of.back || of.forth) && (
        <div class="bar">
          <Pages of={{ ...of, back: turnUp(of.back), forth: turnUp(of.forth) }} />
        </div>
      )}
    </div>
  );
}
