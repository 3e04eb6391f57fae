import type { Api } from "../api";
import { useStore } from "../store";
import { command, count, number, plain, size } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card, Failure } from "../ui/parts";
import { Table } from "../ui/Table";
import type { Upload } from "./pieces";
import { dismiss, exists, retry, uploadQueue } from "./queue";
import { restoreHint, Some } from "./RowActions";

const failuresMax = 20;

const replace = (volumes: Api["VolumeReport"][], some: Upload[]) =>
  action({
    title: `Replace ${count(some.length, "file")}`,
    intro: some.every((one) => volumes.find(({ name }) => name === one.volume)?.history)
      ? `This overwrites their content. ${restoreHint}`
      : "This overwrites their content, and cannot be undone.",
    details: <Some paths={some.map((one) => one.path)} />,
    verb: "Replace",
    grave: true,
    command: () =>
      some.map(({ volume, path, file }) => command("file put", [path], { from: file?.name, replace: true, volume })).join("\n"),
    run: async () => retry(some, true),
  });

function Progress({ of: { error, isWaiting, sent, file } }: { of: Upload }) {
  if (error) return <Failure error={error} />;
  return isWaiting ? <p>Waiting for the gateway…</p> : <progress aria-label="Uploaded" value={sent} max={file?.size || 1} />;
}

/** The uploads that run, and those that need a decision. */
export function Uploads({ volumes }: { volumes: Api["VolumeReport"][] }) {
  const { waiting, active, failed, all, ended } = useStore(uploadQueue);
  if (active.size + failed.size === 0) return null;

  const running = [...active.keys()];
  const present = [...failed].filter((one) => exists(one.error) && !one.replace);
  const others = [...failed].filter((one) => !exists(one.error) || one.replace);
  const sent = running.reduce((sum, one) => sum + one.sent, ended.bytes);
  const tools = running.length > 0 && (
    <button type="button" onClick={() => dismiss([...waiting, ...running])}>
      Cancel all
    </button>
  );
  return (
    <Card title="Uploads" tools={tools}>
      {running.length > 0 && (
        <div>
          <p>
            {number(ended.files)} of {count(all.files, "file")}, {size(sent)} of {size(all.bytes)}
          </p>
          <progress aria-label="All uploads" value={sent} max={all.bytes || 1} />
        </div>
      )}
      {present.length > 0 && (
        <div class="bar note warning" role="status">
          <span>
            {present.length === 1 ? <bdi>{plain(present[0]?.path ?? "")}</bdi> : count(present.length, "file")} already{" "}
            {present.length === 1 ? "exists" : "exist"}.
          </span>
          <Do needs="operator" label="Replace" action={replace(volumes, present)} />
          <button type="button" onClick={() => dismiss(present)}>
            Skip
          </button>
        </div>
      )}
      {others.length > 0 && (
        <div class="bar">
          <span>{count(others.length, "upload")} failed.</span>
          <button type="button" onClick={() => retry(others, false)}>
            Try again
          </button>
          <button type="button" onClick={() => dismiss(others)}>
            Dismiss all
          </button>
        </div>
      )}
      {running.length + others.length > 0 && (
        <Table
          of={{ value: [...running, ...others.slice(0, failuresMax)] }}
          empty=""
          columns={{ File: (one) => one.path, Progress: (one) => <Progress of={one} /> }}
          actions={(one) => (
            <button type="button" onClick={() => dismiss([one])}>
              {one.error ? "Dismiss" : "Cancel"}
            </button>
          )}
        />
      )}
    </Card>
  );
}
