import { type Api, ask, url } from "../api";
import { Restore } from "../files/Restore";
import { undo } from "../permissions/Job";
import { previewAccess } from "../permissions/Preview";
import type { PageProps } from "../place";
import { useResource } from "../polling";
import { command, count, duration, plain, size, utc, when } from "../text";
import { Do, show } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge, Card } from "../ui/parts";
import { Table } from "../ui/Table";

type Job = Api["JobReport"];

const titles = { restore: "Restore", permissions: "Change of permissions", copy: "Copy of a claim", verify: "Verification" };
const tones = { running: "calm", cancelling: "warning", done: "good", failed: "bad", cancelled: "warning", unknown: "calm" } as const;
const remains = {
  restore: "Files can be missing and folders closed until you repeat or undo the restore. Undo a copy before you repeat it.",
  permissions: "A change that stops early leaves some files with their old permissions, until you repeat or undo it.",
  copy: "The claim cannot be used. Kubernetes asks for it again, unless it is deleted there.",
  verify: "The next verification starts from the beginning.",
};

const Differences = ({ of }: { of: Api["VerifyReport"] }) => (
  <Table
    of={{ value: of.differences }}
    empty={`All replicas match (${size(of.bytesRead)} read).`}
    columns={{ Node: (one) => one.node, Object: (one) => one.what, Problem: (one) => one.problem }}
  />
);

export const verify = (volume: string) =>
  action({
    title: `Verify ${volume}`,
    intro:
      "Reads every replica of every file and recounts quota usage. This can take hours. The page Jobs shows the progress and the result.",
    verb: "Verify",
    command: () => command("verify"),
    run: async () => <Differences of={await ask(url`POST volumes/${volume}/verify`)} />,
  });

const cancel = (volume: string, { id, kind, path }: Job) =>
  action({
    title: `Stop job ${id}`,
    intro: `${titles[kind]}: ${path}. ${remains[kind]}`,
    verb: "Stop the job",
    grave: kind !== "verify",
    command: () => command("job cancel", [`${id}`], { volume }),
    async run() {
      await ask(url`POST volumes/${volume}/jobs/${`${id}`}/cancel`);
    },
  });

/** The job may be old, so its undo can do much more than the job did. */
const undoLater = (volume: string, { path, undoOnly }: Job, at: string) =>
  action({
    ...undo(volume, { path, undoOnly, recursive: true }, at),
    grave: true,
    preview: () =>
      previewAccess(url`POST volumes/${volume}/permissions/restore/preview?path=${path}`, { at: utc(at), only: undoOnly, recursive: true }),
  });

function Progress({ of: { kind, state, done, total, secondsLeft, problem } }: { of: Job }) {
  const whole = kind === "verify" ? size(total) : count(total, "item");
  const part = `${Math.floor((100 * done) / (total || 1))}% of ${whole}`;
  if (state !== "running") return <span>{problem ? plain(problem) : state === "done" ? whole : part}</span>;

  const rest = secondsLeft ? `, about ${duration(secondsLeft)} left` : done === total ? ", finishing" : "";
  return (
    <div>
      <progress aria-label="Progress" value={done} max={total || 1} />
      <small>{total ? part + rest : "preparing"}</small>
    </div>
  );
}

function Actions({ volume, job }: { volume: string; job: Job }) {
  const { state, kind, path, verify: report } = job;
  if (state === "running") return <Do needs={kind === "verify" ? "operator" : "administrator"} label="Stop" action={cancel(volume, job)} />;
  if (report)
    return (
      <button type="button" onClick={() => show(`Verification of ${path}`, <Differences of={report} />)}>
        Result
      </button>
    );
  if (!job.undo || state === "cancelling") return null;
  if (kind === "permissions") return <Do needs="administrator" label="Undo" action={undoLater(volume, job, job.undo)} />;
  return job.restore?.replaces ? <Restore label="Undo" volume={volume} path={path} at={utc(job.undo)} /> : null;
}

export const Jobs = ({ volume: { name } }: PageProps) => (
  <Card title="Running and recent jobs" tools={<Do needs="operator" label="Verify" action={verify(name)} />}>
    <Table
      of={useResource<Api["JobList"]>(url`volumes/${name}/jobs`, 2)}
      keyOf={(job) => `${job.id}`}
      empty="No jobs yet. Restores, changes of permissions, copies of claims and verifications appear here."
      columns={{
        Job: (job) => `${job.id}. ${titles[job.kind]}`,
        Path: (job) => job.path,
        Began: (job) => <time>{when(job.began)}</time>,
        State: ({ state }) => <Badge tone={tones[state]} text={state} />,
        Progress: (job) => <Progress of={job} />,
      }}
      actions={(job) => <Actions volume={name} job={job} />}
    />
  </Card>
);
