import { structuredPatch } from "diff";
import { send, url } from "../api";
import { usePolling } from "../polling";
import { plain, size } from "../text";
import { Failure } from "../ui/parts";

const bytesMax = 2 ** 20;

async function read(volume: string, path: string, at: string, signal: AbortSignal) {
  const response = await send(url`GET volumes/${volume}/content?path=${path}&at=${at}`, undefined, signal);
  const bytes = Number(response.headers.get("content-length"));
  if (bytes > bytesMax) await response.body?.cancel();
  const text = bytes > bytesMax ? null : await response.text();
  return { bytes, text: text?.includes("\0") || text?.includes("\ufffd") ? null : text };
}

/** The lines of a file that have changed since a point in time. */
export function Comparison({ volume, path, at }: { volume: string; path: string; at: string }) {
  const { value, error } = usePolling(path, 0, async (signal) => {
    const [past, now] = await Promise.all([read(volume, path, at, signal), read(volume, path, "", signal)]);
    const patch =
      past.text === null || now.text === null ? undefined : structuredPatch("", "", past.text, now.text, "", "", { timeout: 2000 });
    return { past, now, hunks: patch?.hunks };
  });
  if (!value) return error ? <Failure error={error} /> : <p aria-busy="true">Loading…</p>;

  return (
    <>
      <p>
        Earlier version: {size(value.past.bytes)}. Current version: {size(value.now.bytes)}.{" "}
        {value.hunks?.length === 0 && "The contents are identical."}
        {!value.hunks && "Cannot compare: not text, larger than 1 MiB, or too different. Download both versions instead."}
      </p>
      {value.hunks?.map((hunk) => (
        <pre>
          <small>Line {hunk.oldStart}</small>
          {hunk.lines.map((line) => (
            <div class={line[0] === "+" ? "good" : line[0] === "-" ? "bad" : ""}>
              {plain(line.trimEnd().replaceAll("\t", "    ")) || " "}
            </div>
          ))}
        </pre>
      ))}
    </>
  );
}
