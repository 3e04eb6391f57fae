import { ask, Refusal, session, url } from "../api";
import { refresh } from "../polling";
import { Store } from "../store";
import { join } from "../text";
import { askInTime, patiently, sendFile, type Upload } from "./pieces";

/** A file, or an empty folder, with its path from where it was chosen or dropped. */
export interface LocalEntry {
  path: string;
  file?: File;
}

/** The gateway admits four transfers of one user. One is left for a download. */
const parallelMax = 3;
const redrawMilliseconds = 100;
const refreshMilliseconds = 3000;

const idle = () => ({
  waiting: new Set<Upload>(),
  active: new Map<Upload, AbortController>(),
  failed: new Set<Upload>(),
  /** The folders that have been created, or are being created. */
  folders: new Map<string, Promise<void>>(),
  all: { files: 0, bytes: 0 },
  ended: { files: 0, bytes: 0 },
});

/** Uploads continue while the user is on other pages. A failed one stays listed until it is dismissed. */
export const uploadQueue = new Store(idle());
const queue = uploadQueue.value;
let [redraw, refreshed] = [0, 0];

addEventListener("beforeunload", (event) => queue.active.size > 0 && event.preventDefault());

// The next user of this tab must not inherit them. What has been sent stays on the gateway.
session.listeners.add(() => {
  if (session.value) return;
  for (const control of queue.active.values()) control.abort();
  Object.assign(queue, idle());
});

function changed() {
  if (redraw) return;

  redraw = window.setTimeout(() => {
    redraw = 0;
    uploadQueue.set(queue);
  }, redrawMilliseconds);
}

export const exists = (error: unknown) => error instanceof Refusal && error.code === "alreadyExists";

export function upload(volume: string, folder: string, entries: LocalEntry[]) {
  enqueue(
    entries.map(({ path, file }) => {
      const names = path.split("/").slice(0, file ? -1 : undefined);
      const folders = names.map((_, depth) => join(folder, names.slice(0, depth + 1).join("/")));
      return { volume, path: join(folder, path), file, folders, replace: false, sent: 0 };
    }),
  );
}

export function retry(some: Upload[], replace: boolean) {
  for (const one of some) queue.failed.delete(one);
  enqueue(some.map((one) => ({ ...one, replace: one.replace || replace, error: undefined, isWaiting: false, sent: 0 })));
}

export function dismiss(some: Upload[]) {
  for (const one of some) {
    if (queue.waiting.delete(one)) count(queue.ended, one);
    queue.active.get(one)?.abort();
    if (queue.failed.delete(one) && one.sent > 0) discard(one);
  }
  changed();
}

// If this fails, the gateway deletes the partial file after a day.
const discard = (one: Upload) => one.target && ask(`DELETE ${one.target}`).then(refresh, refresh);

function count(sum: { files: number; bytes: number }, { file }: Upload) {
  sum.files += file ? 1 : 0;
  sum.bytes += file?.size ?? 0;
}

function enqueue(some: Upload[]) {
  for (const one of some) {
    queue.waiting.add(one);
    count(queue.all, one);
  }
  proceed();
  uploadQueue.set(queue);
}

function proceed() {
  for (const one of queue.waiting) {
    if (queue.active.size === parallelMax) break;
    queue.waiting.delete(one);
    run(one);
  }
  if (queue.active.size === 0) Object.assign(queue, { ...idle(), failed: queue.failed });
  changed();
}

async function run(one: Upload) {
  const control = new AbortController();
  queue.active.set(one, control);
  try {
    for (const folder of one.folders) await makeFolder(one, folder, control.signal);
    if (one.file) await sendFile(one, one.file, control.signal, changed);
  } catch (error) {
    if (!control.signal.aborted) queue.failed.add(Object.assign(one, { error }));
    else if (session.value) discard(one);
  }
  if (queue.active.delete(one)) count(queue.ended, one);
  proceed();
  if (queue.active.size > 0 && performance.now() - refreshed < refreshMilliseconds) return;

  refreshed = performance.now();
  refresh();
}

// An existing folder is used as it is. Uploads into the same folder share a request, and each repeats it for itself.
function makeFolder(one: Upload, path: string, signal: AbortSignal) {
  const operation = url`POST volumes/${one.volume}/directories?path=${path}`;
  function step() {
    const made =
      queue.folders.get(operation) ??
      askInTime<undefined>(operation, signal).catch((error) => {
        if (exists(error)) return;
        queue.folders.delete(operation);
        throw error;
      });
    queue.folders.set(operation, made);
    return made;
  }
  return patiently(step, signal, () => {
    one.isWaiting = true;
    changed();
  });
}
