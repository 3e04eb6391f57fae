import { Camera } from "lucide";
import { type Api, ask, url } from "../api";
import { link, type PageProps, parameter } from "../place";
import { useResource } from "../polling";
import { command, count, daysPattern, duration, exactDays, moment, secondsOf, size, some, when, withUnit } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card, Warning } from "../ui/parts";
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

async function previewPlan(volume: string, counts: Record<string, string>) {
  const names = (await ask<Api["SnapshotList"]>(url`GET volumes/${volume}/snapshots`)).items.map((one) => one.name);
  // The list begins with the oldest. With 0, none of that kind is taken or deleted.
  const going = Object.entries(counts).flatMap(([kind, kept]) =>
    Number(kept) > 0 ? names.filter((name) => name.startsWith(`${kind}-`)).slice(0, -Number(kept)) : [],
  );
  return (
    going.length > 0 && (
      <Warning>
        This deletes {count(going.length, "snapshot")}, and cannot be undone: {some(going)}.
      </Warning>
    )
  );
}

const plan = (volume: string, schedule: Api["ScheduleReport"]) =>
  action({
    title: "Snapshot schedule",
    intro: "Set how many snapshots of each kind to keep. Older ones are deleted. With 0, none is taken, and those that exist stay.",
    verb: "Save",
    fields: Object.fromEntries(
      Object.entries(schedule).map(([label, kept]) => [label, { label, type: "number" as const, value: `${kept}` }]),
    ),
    command: (counts) => command("snapshot schedule", [], { ...counts, volume }),
    preview: (counts) => previewPlan(volume, counts),
    run: (counts) =>
      ask(url`PUT volumes/${volume}/schedule`, Object.fromEntries(Object.entries(counts).map(([kind, kept]) => [kind, Number(kept)]))),
  });

const isZero = (days: string) => secondsOf(days) === 0;

// The page's report may be older than a change that somebody else has made.
async function previewKeep(volume: string, seconds: number) {
  const { history } = await ask<Api["VolumeReport"]>(url`GET volumes/${volume}`);
  if (!history || seconds >= history.windowSeconds) return null;

  const [since, start] = [moment(history.since), Date.now() - seconds * 1000];
  const loss =
    seconds === 0
      ? `This deletes all history of ${volume}, back to ${since}, and frees ${size(history.bytes)}.`
      : Date.parse(history.since) < start
        ? `This deletes the history of ${volume} from ${since} to about ${moment(start)}, except for snapshots.`
        : `History of ${volume} will be deleted after ${duration(seconds)} instead of ${duration(history.windowSeconds)}. None is that old yet.`;
  return <Warning>{loss} What is deleted cannot be brought back: neither earlier versions nor deleted files.</Warning>;
}

const keep = ({ name: volume, history }: Api["VolumeReport"]) =>
  action({
    title: "History retention",
    intro: "Files can be restored to any second of this period. Older history is permanently deleted, except for snapshots.",
    verb: "Save",
    fields: {
      days: {
        label: "Days",
        pattern: daysPattern,
        value: history ? exactDays(history.windowSeconds) : 30,
        hint: "A number of days, or a duration such as 12h or 4w. 0 disables history.",
      },
    },
    command: ({ days }) =>
      isZero(days) ? command("history off", [], { volume }) : command("history on", [], { keep: withUnit(days), volume }),
    preview: ({ days }) => previewKeep(volume, secondsOf(days)),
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
