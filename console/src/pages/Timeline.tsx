import { useEffect, useState } from "preact/hooks";
import { type Api, isUser, may, url } from "../api";
import { Comparison } from "../files/Comparison";
import { Crumbs, Directory } from "../files/Directory";
import { folderLink, useDirectory, viewOf } from "../files/listing";
import { Restore } from "../files/Restore";
import { usageLink } from "../files/Usage";
import { link, parameter } from "../place";
import { useResource } from "../polling";
import { join, moment, plain, size, utc, when } from "../text";
import { show } from "../ui/Dialog";
import { Field } from "../ui/Field";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";

/** A directory at any point in time from `since` on: the first complete second of the history, in milliseconds. */
export function Timeline({ volume, since, snapshots }: { volume: string; since: number; snapshots: Api["NamedTime"][] }) {
  const [hourAgo] = useState(Math.max(since, Date.now() - 3600_000));
  const [latest, setLatest] = useState<number | null>(null);
  const first = latest ?? hourAgo;
  const [dragged, setDragged] = useState<number | null>(null);
  const [path, at] = [parameter("path") || "/", parameter("at") || utc(first)];
  const snapshot = snapshots.find((one) => one.name === at);
  const time = dragged ?? (Date.parse(snapshot?.made ?? at) || first);
  const directory = useDirectory(volume, path, at);
  const [{ error }, isChosen] = [directory.listing, !!parameter("at")];
  // A snapshot or a time that is not in the history has the same status, and is an error if the user has chosen it.
  const isAbsent = error?.status === 404 && (!isChosen || error.message.includes(" does not exist"));
  // A folder that is younger than an hour opens at the last complete second.
  const isYounger = isAbsent && !isChosen && latest === null;
  useEffect(() => {
    if (isYounger) setLatest(Math.max(since, Date.now() - 1000));
  }, [isYounger, since]);
  function go(to: number) {
    if (!Number.isNaN(to)) location.replace(folderLink(path, utc(to), viewOf()));
    setDragged(null);
  }
  return (
    <>
      <Card
        title={snapshot ? `Files in snapshot ${plain(at)}` : "Earlier versions"}
        tools={
          !isAbsent && (
            <>
              <a class="button" href={usageLink(path, at)}>
                Space used
              </a>
              <Restore label={path === "/" ? "Restore volume" : "Restore folder"} volume={volume} path={path} at={at} />
            </>
          )
        }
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
            form={{ label: "Point in time", type: "datetime-local" }}
            value={moment(time).replace(" ", "T")}
            change={(text) => go(Date.parse(text))}
          />
        </div>
        {isAbsent ? (
          <>
            <Crumbs volume={volume} path={path} linkTo={(folder) => folderLink(folder, at)} />
            <p class="empty">{isYounger ? "Loading…" : "This folder did not exist at that time. Move the slider to another one."}</p>
          </>
        ) : (
          <Directory
            of={directory}
            actions={(entry, { path: whole }) => (
              <>
                {entry.fate === "changed" && entry.type === "file" && (
                  <button
                    type="button"
                    onClick={() => show(`Changes to ${entry.name}`, <Comparison volume={volume} path={whole} at={at} />)}
                  >
                    Compare
                  </button>
                )}
                <Restore label="Restore" volume={volume} path={whole} at={at} />
              </>
            )}
          />
        )}
      </Card>
      {(may("operator") || isUser()) && <Deleted volume={volume} path={path} />}
    </>
  );
}

function Deleted({ volume, path }: { volume: string; path: string }) {
  return (
    <Card title="Deleted from this folder">
      <Table
        of={useResource<Api["DeletedReport"][]>(url`volumes/${volume}/deleted?path=${path}`, 0)}
        empty="No deleted files."
        columns={{ Name: (one) => one.name, Size: (one) => (one.isDirectory ? "folder" : size(one.size)), Deleted: (one) => when(one.at) }}
        actions={(one) => (
          <>
            {may("operator") && (
              <a class="button" href={link("audit", { path: join(path, one.name) })}>
                Audit trail
              </a>
            )}
            <Restore label="Restore" volume={volume} path={join(path, one.name)} at={utc(one.at)} />
          </>
        )}
      />
    </Card>
  );
}
