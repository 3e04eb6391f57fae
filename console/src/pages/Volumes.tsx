import { Plus } from "lucide";
import { type Api, ask, url } from "../api";
import { command, size } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge, Card } from "../ui/parts";
import { Table } from "../ui/Table";

const create = action({
  title: "Add volume",
  intro: "A volume has its own files, history and quotas. After adding it, review who can access it under Shares.",
  verb: "Add",
  fields: { name: { label: "Name" } },
  command: ({ name }) => command("volume add", [name]),
  run: (values) => ask("POST volumes", values),
});

const remove = (volume: string) =>
  action({
    title: `Delete volume ${volume}`,
    intro: "All its files and snapshots are deleted on all nodes. This cannot be undone.",
    verb: "Delete",
    grave: true,
    fields: {
      name: { label: "Confirm name", hint: `Type ${volume} to confirm.` },
      force: { label: "Force (even if clients are connected)", type: "checkbox" },
    },
    command: ({ force }) => command("volume remove", [volume], { force: !!force }),
    async run({ name, force }) {
      if (name !== volume) throw new Error(`type ${volume} to confirm`);
      await ask(url`DELETE volumes/${volume}?force=${!!force}`);
    },
  });

const stop = (volume: string) =>
  action({
    title: `Stop volume ${volume}`,
    intro: "Clients lose access until you start it again, and their open files are closed. Its files and history stay.",
    verb: "Stop",
    grave: true,
    fields: { force: { label: "Force (even if clients are connected)", type: "checkbox" } },
    command: ({ force }) => command("volume stop", [volume], { force: !!force }),
    run: ({ force }) => ask(url`POST volumes/${volume}/stop?force=${!!force}`),
  });

const start = (volume: string) =>
  action({
    title: `Start volume ${volume}`,
    intro: "Clients can use its shares and exports again.",
    verb: "Start",
    fields: {},
    command: () => command("volume start", [volume]),
    run: () => ask(url`POST volumes/${volume}/start`),
  });

export const Volumes = ({ cluster }: { cluster: Api["Overview"] }) => (
  <Card title="Volumes" tools={<Do needs="administrator" label="Add volume" icon={Plus} action={create} />}>
    <Table
      of={{ value: cluster.volumes }}
      keyOf={(volume) => volume.name}
      empty=""
      columns={{
        Volume: (volume) => volume.name,
        State: ({ state, isStopped }) => (
          <Badge tone={state === "serving" && !isStopped ? "good" : "warning"} text={isStopped ? "stopped" : state} />
        ),
        Free: (volume) => volume.waits || `${size(volume.availableBytes)} of ${size(volume.totalBytes)}`,
      }}
      actions={({ name, isStopped }) => (
        <>
          {isStopped ? (
            <Do needs="administrator" label="Start" action={start(name)} />
          ) : (
            <Do needs="administrator" label="Stop" action={stop(name)} />
          )}
          {cluster.volumes.length > 1 && <Do needs="administrator" label="Delete" action={remove(name)} />}
        </>
      )}
    />
  </Card>
);
