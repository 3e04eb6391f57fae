import { type Api, may } from "../api";
import { link } from "../place";
import { count, moment, size, some, when } from "../text";
import { begin } from "../ui/Dialog";
import type { Tone } from "../ui/parts";
import { add } from "./Forms";

type Backup = Api["BackupReport"];
type Progress = Api["BackupProgress"];

/** A backup is a minute behind, so seconds say nothing. */
const minute = (time: string) => when(time).slice(0, -3);

export function problemOf({ problem, lostBytes, damagedObjects, checkProblem }: Progress) {
  if (problem) return `Nothing is sent: ${problem}`;
  if (lostBytes) return `The backup lacks ${size(lostBytes)} that the volume has lost.`;
  if (damagedObjects) return `The last check found ${count(damagedObjects, "missing or damaged object")}.`;
  return checkProblem && `It cannot be checked: ${checkProblem}`;
}

/** The worst that is true of any volume. A disk in rotation is away for days, so that is a warning only once it is late. */
export function verdictOf({ volumes, unknownVolumes, completeAt }: Backup): { tone: Tone; text: string } {
  if (volumes.some((one) => one.isLate)) return { tone: "warning", text: "late" };
  if (volumes.some((one) => one.isSuperseded)) return { tone: "warning", text: "taken over" };
  if (volumes.some((one) => one.lostBytes || one.damagedObjects)) return { tone: "warning", text: "damaged" };
  if (volumes.some((one) => one.checkProblem)) return { tone: "warning", text: "not checked" };
  if (volumes.some((one) => one.problem)) return { tone: "calm", text: "interrupted" };
  if (unknownVolumes.length > 0) return { tone: "calm", text: "partly unknown" };
  return completeAt ? { tone: "good", text: "current" } : { tone: "calm", text: "sending" };
}

/** Such as: Complete as of 14:05, 2.1 GiB to send, checked on 2026-12-18. */
export function stateOf({ volumes, unknownVolumes, completeAt }: Pick<Backup, "volumes" | "unknownVolumes" | "completeAt">) {
  const unsent = volumes.reduce((sum, one) => sum + one.unsentBytes, 0);
  const leftOut = volumes.reduce((sum, one) => sum + (one.leftOutDirectories ?? 0), 0);
  const checked = Math.min(...volumes.map((one) => (one.checkedAt ? Date.parse(one.checkedAt) : 0)));
  const incomplete = unknownVolumes.length > 0 ? `Unknown for ${some(unknownVolumes)}` : "Not complete yet";
  return [
    completeAt ? `Complete as of ${minute(completeAt)}` : incomplete,
    leftOut > 0 && `without ${count(leftOut, "folder")}`,
    unsent > 0 && `${size(unsent)} to send`,
    volumes.length > 0 && (checked ? `checked on ${moment(checked).slice(0, 10)}` : "not checked yet"),
  ]
    .filter(Boolean)
    .join(", ");
}

function summarize(backups: Backup[], restored?: Api["RestoredSiteReport"] | null): [Tone, string] {
  if (restored?.isRehearsal) return ["warning", "This site is a rehearsal of a restore, and is not backed up."];
  if (backups.length === 0) return ["warning", "There is no backup. History and snapshots are on the same disks as the files."];

  const times = backups.flatMap(({ completeAt }) => (completeAt ? [completeAt] : []));
  const [newest] = times.toSorted((one, other) => Date.parse(other) - Date.parse(one));
  const isUnknown = backups.some((one) => one.unknownVolumes.length > 0);
  const incomplete = isUnknown ? "The state of the backup is unknown." : "The first backup is not complete yet.";
  const verdicts = backups.map((one) => ({ name: one.name, ...verdictOf(one) }));
  const troubles = verdicts.filter(({ tone, text }) => tone === "warning" || text === "interrupted");
  const sentences = [
    newest ? `Backed up as of ${minute(newest)}.` : incomplete,
    ...troubles.map((one) => `Backup ${one.name} is ${one.text}.`),
  ];
  const has = (tone: Tone) => verdicts.some((one) => one.tone === tone);
  return [has("warning") ? "warning" : has("good") ? "good" : "calm", sentences.join(" ")];
}

/** The line of the overview. A gateway of an earlier version reports no backups, and gets none. */
export function BackupNote({ cluster: { backups, restoredSite } }: { cluster: Api["Overview"] }) {
  if (!backups) return null;

  const [tone, text] = summarize(backups, restoredSite);
  const isOffered = backups.length === 0 && !restoredSite?.isRehearsal && may("administrator");
  return (
    <p class={`note ${tone}`}>
      {text} {!!restoredSite?.volumes.length && "Content is still being copied back. "}
      <a href={link("backups")} onClick={() => isOffered && begin(add)}>
        {isOffered ? "Add a backup" : "See backups"}
      </a>
    </p>
  );
}
