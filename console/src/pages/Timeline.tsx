import { useState } from "preact/hooks";
import { type Api, ask, may, url } from "../api";
import { Comparison } from "../files/Comparison";
import { Directory, useDirectory } from "../files/Directory";
import { link, parameter } from "../place";
import { useResource } from "../polling";
import { command, count, join, moment, plain, size, utc, when } from "../text";
import { Do, show } from "../ui/Dialog";
import { Field } from "../ui/Field";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";

const restore = (volume: string, path: string, at: string) =>
  action({
    title: `Restore ${path}`,
    intro: `It becomes what it was at ${at}. What has this path now is replaced, and stays in the history.`,
    verb: "Restore",
    grave: true,
    fields: { to: { label: "Or put a copy at", optional: true, fixed: !may("administrator"), hint: "A path that does not exist yet." } },
    command: ({ to }) => command("restore", [path], { at, to, volume }),
    async run({ to }) {
      const done = await ask<Api["Restored"]>(url`POST volumes/${volume}/restore`, { path, at, to: to || null });
      return (
        <p>
          Restored {count(done.files, "file")}. The state before that is at {moment(done.undo)}.
        </p>
      );
    },
  });

/** A directory at any second from the first one that is whole, which is given in milliseconds. */
export function Timeline({ volume, since, snapshots }: { volume: string; since: number; snapshots: Api["SnapshotReport"][] }) {
  const [first] = useState(Math.max(since, Date.now() - 3600_000));
  const [dragged, setDragged] = useState<number | null>(null);
  const [path, at] = [parameter("path") || "/", parameter("at") || utc(first)];
  const snapshot = snapshots.find((one) => one.name === at);
  const time = dragged ?? (Date.parse(snapshot?.made ?? at) || first);
  const directory = useDirectory(volume, path, at);
  function go(to: number) {
    if (!Number.isNaN(to)) location.replace(link("snapshots", { path, at: utc(to) }));
    setDragged(null);
  }
  return (
    <>
      <Card
        title={snapshot ? `In the snapshot ${plain(at)}` : "As they were"}
        tools={<Do needs="operator" label="Restore this folder" action={restore(volume, path, at)} />}
      >
        <div class="timeline">
          <div>
            <input
              type="range"
              aria-label="Timeline"
              aria-valuetext={moment(time)}
              list="snapshots"
              min={since}
              max={Date.now()}
              step={1000}
              value={time}
              onInput={(event) => setDragged(event.currentTarget.valueAsNumber)}
              onChange={(event) => go(event.currentTarget.valueAsNumber)}
            />
            <datalist id="snapshots">
              {snapshots.map((one) => (
                <option value={Date.parse(one.made)} />
              ))}
            </datalist>
            <small>{moment(since)}</small>
            <small>now</small>
          </div>
          <Field
            form={{ label: "Moment", type: "datetime-local" }}
            value={moment(time).replace(" ", "T")}
            change={(text) => go(Date.parse(text))}
          />
        </div>
        <Directory
          of={directory}
          actions={(entry, whole) => (
            <>
              {entry.fate === "changed" && entry.type === "file" && (
                <button type="button" onClick={() => show(`Changes of ${entry.name}`, <Comparison volume={volume} path={whole} at={at} />)}>
                  Compare
                </button>
              )}
              <Do needs="operator" label="Restore" action={restore(volume, whole, at)} />
            </>
          )}
        />
      </Card>
      {may("operator") && <Deleted volume={volume} path={path} />}
    </>
  );
}

function Deleted({ volume, path }: { volume: string; path: string }) {
  return (
    <Card title="Deleted in this folder">
      <Table
        of={useResource<Api["DeletedReport"][]>(url`volumes/${volume}/deleted?path=${path}`, 0)}
        empty="Nothing was deleted here."
        columns={{ Name: (one) => one.name, Size: (one) => (one.isDirectory ? "folder" : size(one.size)), Deleted: (one) => when(one.at) }}
        actions={(one) => (
          <>
            <a class="button" href={link("audit", { path: join(path, one.name) })}>
              Who did it
            </a>
            <Do needs="operator" label="Bring back" action={restore(volume, join(path, one.name), utc(one.at))} />
          </>
        )}
      />
    </Card>
  );
}
