import { useEffect, useRef } from "preact/hooks";
import { showFailure } from "../ui/Dialog";
import type { LocalEntry } from "./queue";
import type { Chosen } from "./RowActions";

const ownType = "application/x-nasgate-rows";
let dragged: Chosen[] = [];

export function beginDrag(event: DragEvent, chosen: Chosen[]) {
  dragged = chosen;
  event.dataTransfer?.setData(ownType, `${chosen.length}`);
}

async function collect(entry: FileSystemEntry, path: string, found: LocalEntry[]) {
  if (entry.isFile) {
    found.push({ path, file: await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject)) });
    return;
  }

  const [reader, before] = [(entry as FileSystemDirectoryEntry).createReader(), found.length];
  for (;;) {
    // Each call returns only some of the entries.
    const some = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (some.length === 0) break;
    for (const below of some) await collect(below, `${path}/${below.name}`, found);
  }
  if (found.length === before) found.push({ path });
}

async function read(transfer: DataTransfer) {
  // The items are gone once the event has been handled.
  const items = [...transfer.items].map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  const found: LocalEntry[] = [];
  for (const { entry, file } of items) {
    if (entry?.isDirectory) await collect(entry, entry.name, found);
    else if (file) found.push({ path: file.name, file });
  }
  return found;
}

interface Receiver {
  upload(folder: string, entries: LocalEntry[]): void;
  move(folder: string, chosen: Chosen[]): void;
}

/** Takes files from the desktop anywhere on the page, and rows of the page. An element with `data-folder` stands for that folder. */
export function useDropping(isOn: boolean, receiver: Receiver) {
  const newest = useRef(receiver);
  newest.current = receiver;
  useEffect(() => {
    let marked: HTMLElement | null = null;
    function mark(target: HTMLElement | null) {
      marked?.removeAttribute("data-over");
      target?.setAttribute("data-over", "");
      marked = target;
    }
    function targetOf({ target, dataTransfer }: DragEvent) {
      if (!isOn || document.querySelector("dialog[open]")) return null;

      const nearest = target instanceof Element ? target.closest<HTMLElement>("[data-folder]") : null;
      if (!dataTransfer?.types.includes(ownType))
        return dataTransfer?.types.includes("Files") ? (nearest ?? document.querySelector<HTMLElement>(".directory")) : null;
      return nearest?.matches(".directory") || dragged.some((one) => one.path === nearest?.dataset.folder) ? null : nearest;
    }
    function over(event: DragEvent) {
      mark(targetOf(event));
      // Otherwise the browser would leave the page to show the file.
      if (marked || event.dataTransfer?.types.includes("Files")) event.preventDefault();
      if (!marked && event.dataTransfer) event.dataTransfer.dropEffect = "none";
    }
    function drop(event: DragEvent) {
      const [folder, transfer, { upload, move }] = [targetOf(event)?.dataset.folder, event.dataTransfer, newest.current];
      mark(null);
      if (!folder || !transfer) return;

      event.preventDefault();
      if (!transfer.types.includes(ownType)) read(transfer).then((entries) => upload(folder, entries), showFailure);
      else if (dragged.length > 0) move(folder, dragged);
    }
    const ended = new AbortController();
    const options = { signal: ended.signal };
    addEventListener("dragenter", over, options);
    addEventListener("dragover", over, options);
    addEventListener("dragleave", (event) => event.relatedTarget || mark(null), options);
    addEventListener("drop", drop, options);
    addEventListener("dragend", () => (dragged = []), options);
    return () => ended.abort();
  }, [isOn]);
}
