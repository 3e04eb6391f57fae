import { type Api, ask, url } from "../api";
import { usePolling } from "../polling";
import { command, count, moment, number, plain, utc } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Failure, Name } from "../ui/parts";

type Report = Api["PermissionJobReport"];

const reasons = {
  private: "has its own ACL, so nobody was added",
  share: "is another share",
  hardLink: "has a hard link elsewhere",
  full: "has no room in its ACL",
};

export const undo = (volume: string, { path, recursive, undoOnly: only }: Pick<Report, "path"> & Partial<Report>, at: string) =>
  action({
    title: `Undo the change of ${path}`,
    intro: only
      ? `The entries of ${only.join(", ")} become those of ${moment(at)}. The content stays.`
      : `Permissions and owners become those of ${moment(at)}, so later changes of them are undone too. The content stays.`,
    verb: "Undo",
    command: () => command("permission restore", [path], { at: utc(at), only: only?.join(","), recursive, volume }),
    async run() {
      const restore = { at: utc(at), only, recursive };
      return <Job volume={volume} begun={await ask(url`POST volumes/${volume}/permissions/restore?path=${path}`, restore)} />;
    },
  });

/** The progress of a change of permissions, and then its result. */
export function Job({ volume, begun }: { volume: string; begun: Report }) {
  const { value: job = begun, error } = usePolling<Report>(`job ${begun.id}`, 1, async (signal, last = begun) => {
    if (last.state !== "running") return last;

    const { items } = await ask<Api["PermissionJobList"]>(url`GET volumes/${volume}/permissions/jobs`, undefined, signal);
    const lost = { ...last, state: "failed", problem: "the volume has moved; the page Jobs shows how the change ended" } as const;
    return items.find((one) => one.id === begun.id) ?? lost;
  });
  return (
    <>
      <Failure error={error} />
      {job.state === "running" && <progress aria-label="Progress" value={job.done} max={job.total || 1} />}
      <p role="status">
        {job.state === "running"
          ? `${number(job.done)} of ${number(job.total)} done. The change continues if you close this.`
          : `Changed the permissions of ${count(job.changed, "item")}.`}
      </p>
      {job.problem && <p class="note bad">{plain(job.problem)}</p>}
      {job.keptPaths.map(({ path, reason }) => (
        <small>
          <Name of={path} /> {reasons[reason]}.
        </small>
      ))}
      {job.kept > job.keptPaths.length && <small>{number(job.kept - job.keptPaths.length)} more were kept.</small>}
      {job.state !== "running" && job.undo && job.changed > 0 && (
        <div>
          <Do needs="administrator" label="Undo" action={undo(volume, job, job.undo)} />
        </div>
      )}
    </>
  );
}
