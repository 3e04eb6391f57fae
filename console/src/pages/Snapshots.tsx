import { Camera } from "lucide";
import { type Api, ask, url } from "../api";
import { link, type PageProps, parameter } from "../place";
import { useResource } from "../polling";
import { command, duration, exactDays, moment, size, when, withUnit } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";
import { Exclusions } from "./Exclusions";
import { Timeline } from "./Timeline";

const take = (volume: string) =>
  action({
    title: "Create snapshot",
    intro: "A snapshot preserves the current state of all files until you delete it.",
    verb: "Create",
    fields: { name: { label: "Name" } },
    command: ({ name }) => command("snapshot add", [name], { volume }),
    run: ({ name }) => ask(url`PUT volumes/${volume}/snapshots/${name}`),
  });

const remove = (volume: string, name: string) =>
  action({
    title: `Delete snapshot ${name}`,
    intro: "This cannot be undone.",
    verb: "Delete",
    grave: true,
    command: () => command("snapshot remove", [name], { volume }),
    run: () => ask(url`DELETE volumes/${volume}/snapshots/${name}`),
  });

const plan = (volume: string, schedule: Api["ScheduleReport"]) =>
  action({
    title: "Snapshot schedule",
    intro: "Set how many snapshots of each kind to keep. Older ones are deleted.",
    verb: "Save",
    fields: Object.fromEntries(
      Object.entries(schedule).map(([label, kept]) => [label, { label, type: "number" as const, value: `${kept}` }]),
    ),
    command: (counts) => command("snapshot schedule", [], { ...counts, volume }),
    run: (counts) =>
      ask(url`PUT volumes/${volume}/schedule`, Object.fromEntries(Object.entries(counts).map(([kind, kept]) => [kind, Number(kept)]))),
  });

const isZero = (days: string) => days.trim() === "0";

const keep = ({ name: volume, history }: Api["VolumeReport"]) =>
  action({
    title: "History retention",
    intro: "Files can be restored to any second of this period. Older history is permanently deleted, except for snapshots.",
    verb: "Save",
    fields: {
      days: {
        label: "Days",
        value: history ? exactDays(history.windowSeconds) : 7,
        hint: "A number of days, or a duration such as 12h or 4w. 0 disables history.",
      },
    },
    command: ({ days }) =>
      isZero(days) ? command("history off", [], { volume }) : command("history on", [], { keep: withUnit(days), volume }),
    run: ({ days }) =>
      isZero(days) ? ask(url`DELETE volumes/${volume}/history`) : ask(url`PUT volumes/${volume}/history`, { seconds: withUnit(days) }),
  });

export function Snapshots({ volume }: PageProps) {
  const { name, history } = volume;
  const snapshots = useResource<Api["SnapshotList"]>(url`volumes/${name}/snapshots`, 30);
  const schedule = useResource<Api["ScheduleReport"]>(url`volumes/${name}/schedule`, 0).value;
  const planned = Object.entries(schedule ?? {}).flatMap(([kind, kept]) => (kept ? `${kept} ${kind}` : []));
  const tools = (
    <>
      <Do needs="administrator" label="Retention" action={keep(volume)} />
      {history && schedule && <Do needs="administrator" label="Schedule" action={plan(name, schedule)} />}
      {history && <Do needs="operator" label="Create snapshot" icon={Camera} action={take(name)} />}
    </>
  );
  return (
    <>
      {history && <Timeline volume={name} since={Date.parse(history.since) + 1000} snapshots={snapshots.value?.items ?? []} />}
      <Card title="History and snapshots" tools={tools}>
        <p>
          {history
            ? `History goes back to ${moment(history.since)}, is kept for ${duration(history.windowSeconds)} and uses ${size(history.bytes)}.`
            : "History is disabled."}
          {planned.length > 0 && ` The schedule keeps ${planned.join(", ")}.`}
        </p>
        <Table
          of={snapshots}
          keyOf={(one) => one.name}
          arrange={(all) => all.toReversed()}
          empty="No snapshots."
          columns={{ Snapshot: (one) => one.name, Created: (one) => when(one.made), "Freed if deleted": (one) => size(one.bytes) }}
          actions={(one) => (
            <>
              <a class="button" href={link("snapshots", { path: parameter("path"), at: one.name })}>
                Browse
              </a>
              <Do needs="administrator" label="Delete" action={remove(name, one.name)} />
            </>
          )}
        />
      </Card>
      {history && <Exclusions volume={name} />}
    </>
  );
}
