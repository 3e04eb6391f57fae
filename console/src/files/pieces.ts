import { type Api, addressOf, ask, authorization, origin, Refusal, session, url } from "../api";

/** A file or an empty folder on its way to a volume. */
export interface Upload {
  volume: string;
  path: string;
  /** Absent for a folder. */
  file?: File;
  replace: boolean;
  /** The folders above it that the upload creates, from the outermost. */
  folders: string[];
  sent: number;
  isWaiting?: boolean;
  error?: Error;
  /** The upload on the gateway, once that may have a part of it. */
  target?: string;
}

type State = Api["UploadState"];

const sampleBytes = 64 << 10;
const [pieceBytesMin, pieceBytesMax] = [1 << 20, 32 << 20];
/** Pieces grow until one takes about this long, which is what a break costs. */
const pieceMilliseconds = 3000;
const stallMilliseconds = 60_000;
const pauseMilliseconds = 1000;

const isBreak = (error: unknown) => error instanceof Refusal && [0, 429, 502, 503, 504].includes(error.status);

/** Repeats a step until the gateway, or the one that takes over, accepts or refuses it. */
export async function patiently<T>(step: () => Promise<T>, signal: AbortSignal, waits: () => void): Promise<T> {
  for (;;) {
    signal.throwIfAborted();
    try {
      return await step();
    } catch (error) {
      if (!isBreak(error)) throw error;
      waits();
      await new Promise((resolve) => setTimeout(resolve, pauseMilliseconds));
    }
  }
}

export const askInTime = <T>(operation: string, signal: AbortSignal) =>
  ask<T>(operation, undefined, AbortSignal.any([signal, AbortSignal.timeout(stallMilliseconds)]));

/** An id that changes with the file: its time, and FNV-1a of its beginning and its end. So a new tab finds the upload again. */
async function identify(file: File) {
  const sample = await new Blob([file.slice(0, sampleBytes), file.slice(-sampleBytes)]).arrayBuffer().catch(() => {
    throw new Error("the file has changed on this computer, or cannot be read");
  });
  let hash = 0x811c9dc5;
  for (const byte of new Uint8Array(sample)) hash = Math.imul(hash ^ byte, 0x01000193);
  return `${file.lastModified}-${hash >>> 0}`;
}

// XMLHttpRequest, because fetch does not report upload progress.
async function sendPiece(target: string, piece: Blob, signal: AbortSignal, progress: (bytes: number) => void): Promise<State> {
  signal.throwIfAborted();
  const request = new XMLHttpRequest();
  const abort = () => request.abort();
  let stall = setTimeout(abort, stallMilliseconds);
  request.open("PUT", addressOf(target));
  request.setRequestHeader("authorization", authorization());
  request.responseType = "json";
  request.upload.onprogress = ({ loaded }) => {
    clearTimeout(stall);
    stall = setTimeout(abort, stallMilliseconds);
    progress(loaded);
  };
  // A gateway that has lost its power does not close the connection.
  origin.listeners.add(abort);
  signal.addEventListener("abort", abort);
  request.send(piece);
  await new Promise((ended) => request.addEventListener("loadend", ended));
  clearTimeout(stall);
  origin.listeners.delete(abort);
  signal.removeEventListener("abort", abort);
  if (request.status === 200 && request.response) return request.response;
  if (request.status === 401) session.set(null);
  throw new Refusal(request.status === 200 ? 0 : request.status, request.response);
}

/** Sends a file in pieces. After a break, it asks the gateway where to resume. */
export async function sendFile(one: Upload, file: File, signal: AbortSignal, changed: () => void) {
  let [state, pieceBytes] = [undefined as State | undefined, pieceBytesMin];
  function note(change: Partial<Upload>) {
    Object.assign(one, change);
    changed();
  }
  async function step() {
    let known = state;
    state = undefined;
    if (!known) {
      one.target = url`volumes/${one.volume}/uploads/${await identify(file)}?path=${one.path}&size=${file.size}`;
      known = await askInTime<State>(`GET ${one.target}&replace=${one.replace}`, signal);
    }
    if (known.isComplete) return known;

    const [offset, began] = [known.received, performance.now()];
    const target = `${one.target}&replace=${one.replace}&offset=${offset}`;
    const piece = file.slice(offset, offset + pieceBytes);
    const next = await sendPiece(target, piece, signal, (bytes) => note({ sent: offset + bytes, isWaiting: false }));
    const factor = performance.now() - began < pieceMilliseconds ? 2 : 0.5;
    pieceBytes = Math.min(pieceBytesMax, Math.max(pieceBytesMin, pieceBytes * factor));
    return next;
  }
  while (!state?.isComplete) state = await patiently(step, signal, () => note({ isWaiting: true }));
}
