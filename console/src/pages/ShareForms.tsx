import { type Api, ask, Refusal, url } from "../api";
import { Job } from "../permissions/Job";
import { changeOf, type Levels, levelsOf, peopleField, optionsOf as peopleOptions, readOrWrite } from "../permissions/People";
import { withoutUndoField } from "../permissions/Permissions";
import { previewAccess } from "../permissions/Preview";
import { bytesOf, command, exactSize, sizePattern } from "../text";
import type { FieldForm } from "../ui/Field";
import { folderField } from "../ui/FolderPicker";
import { action } from "../ui/Form";
import { placeFields } from "./Exports";
import { changed, named, review } from "./SharingChange";

type Share = Api["ShareOptions"];
type Change = Api["SharingChangeShareOptions"];
type Cluster = Api["Overview"];

/** The field, its default, its label, and for the other value the option of the command and its description. */
const switches = [
  ["readOnly", false, "Read-only", "ro", "read-only"],
  ["encrypt", false, "Require encryption", "encrypt", "encryption required"],
  ["continuous", false, "Continuous availability (open files survive a failover)", "continuous", "continuously available"],
  ["accessBased", false, "Access-based enumeration (hide what a user cannot read)", "accessbased", "hides what a user cannot read"],
  ["timeMachine", true, "Time Machine support", "notimemachine", "no Time Machine"],
  ["macOS", true, "macOS extensions", "nomacos", "no macOS extensions"],
  ["streams", true, "Named streams", "nostreams", "no named streams"],
  ["followLinks", true, "Follow symbolic links", "nofollow", "does not follow links"],
  ["keepInherited", false, "Keep the auto-inherited flag of ACLs", "keepinherited", "keeps the auto-inherited flag"],
  ["bypassTraverse", false, "Bypass traverse checking for Windows ACLs", "bypasstraverse", "no traverse checking"],
  ["macModes", false, "Allow macOS to set permission bits", "macmodes", "macOS sets permission bits"],
  ["writeBack", false, "Write-back (acknowledge writes before they are durable)", "writeback", "write-back"],
] as const;
type Switch = (typeof switches)[number][0];

export const optionsOf = (share: Record<Switch, unknown> & Partial<Omit<Share, Switch>>) => [
  ...switches.filter(([name, usual]) => Boolean(share[name]) !== usual).map(([, , , option]) => option),
  ...[share.guest && "guest", share.guestWrite && "guestwrite", share.guestWriteOnly && "guestwriteonly"].flatMap((one) => one || []),
  ...(share.perUser ? ["peruser"] : []),
  ...(share.userQuota ? [`quota=${exactSize(share.userQuota)}`] : []),
  ...(share.hide ?? []).map((pattern) => `hide=${pattern}`),
];

const optionWords = new Map<string, string>([
  ...switches.map(([, , , option, words]) => [option, words] as const),
  ["guest", "guests read"],
  ["guestwrite", "guests read and write"],
  ["guestwriteonly", "guests only add files"],
  ["peruser", "a folder for each person"],
]);

function wordsOf(option: string) {
  const [name, value = ""] = option.split(/=(.*)/s);
  if (name === "quota") return `${value.replace(/[KMGTP]$/, " $&iB")} each`;
  return name === "hide" ? `hides ${value}` : (optionWords.get(option) ?? option);
}

/** The options of a command, in words. */
export const describeOptions = (options: string[]) => options.map(wordsOf).join(", ");

const flagsOf = (values: Record<Switch | "hide", string>) => ({
  ...(Object.fromEntries(switches.map(([name]) => [name, Boolean(values[name])])) as Record<Switch, boolean>),
  hide: values.hide.split("/").filter(Boolean),
});

const guestsOf = (share: Share) => (share.guestWriteOnly ? "write-only" : share.guestWrite ? "write" : share.guest ? "read" : "none");
const guestFlags = (guests: string) => ({
  guest: guests === "read",
  guestWrite: guests === "write",
  ...(guests === "write-only" && { guestWriteOnly: true }),
});

const guestsField = (value: string, shown: FieldForm["shown"]): FieldForm => ({
  label: "Guests",
  value,
  choices: Object.entries({ none: "No access", read: "Read only", write: "Read and write", "write-only": "Only add files (for scanners)" }),
  hint: "Devices that log on without a password, such as media players and scanners.",
  shown,
});

export const quotaField = (bytes?: number): FieldForm => ({
  label: "Limit for each person",
  value: exactSize(bytes ?? 0),
  pattern: sizePattern,
  optional: true,
  hint: "With a unit, such as 500G. Leave empty for no limit.",
});

function advancedFields(cluster: Cluster, folderHint: string, old?: Share) {
  const { volume, directory } = placeFields(cluster, old);
  const folder = { ...directory, hint: folderHint, advanced: true };
  const boxes = switches.map(([name, usual, label]) => [name, { label, type: "checkbox", value: old?.[name] ?? usual, advanced: true }]);
  return {
    volume: { ...volume, advanced: true },
    // The picker cannot follow the choice of the volume.
    directory: cluster.volumes.length === 1 ? folderField(`${cluster.volumes[0]?.name}`, folder) : folder,
    hide: {
      label: "Hidden names",
      value: old?.hide.join("/"),
      optional: true,
      advanced: true,
      hint: "Patterns separated by /, such as .*/*.tmp",
    },
    ...(Object.fromEntries(boxes) as Record<Switch, FieldForm>),
  };
}

const keepsHistory = (cluster: Cluster, volume?: string) => !!cluster.volumes.find((one) => one.name === volume)?.history;

const result = (volume: string, job: Api["PermissionJobReport"], change: Parameters<typeof review>[0], share?: string) =>
  job.recursive || change.warnings.length + change.removed.length > 0 ? (
    <>
      {review(change, { volume, share })}
      {job.recursive && <Job volume={volume} begun={job} />}
    </>
  ) : null;

/** In a share with a folder for each person, everybody who is listed writes. */
function peopleOf(value: string, backups: string) {
  const { write, read } = changeOf([], levelsOf(value).map(([name, access]) => [name, backups ? "write" : access]) as Levels);
  return { write, read };
}

type NewValues = Record<
  Switch | "name" | "people" | "guests" | "backups" | "quota" | "comment" | "volume" | "directory" | "withoutUndo" | "hide",
  string
>;

/** Without people, it is a plain share of an existing folder. */
function requestOf({ name, people, guests, backups, quota, comment, volume, directory, withoutUndo, ...rest }: NewValues) {
  const kind = backups ? { perUser: true, timeMachine: true, userQuota: bytesOf(quota) } : guestFlags(guests);
  const share = { name, comment, volume, directory, ...flagsOf(rest), ...kind };
  const isPlain = levelsOf(people).length === 0 && !backups && guests === "none";
  return { isPlain, request: { share, ...peopleOf(people, backups), withoutUndo: !!withoutUndo } };
}

export const addShare = (cluster: Cluster) =>
  action({
    title: "Add share",
    verb: "Save",
    fields: {
      name: { label: "Name" },
      people: peopleField({ levels: readOrWrite }),
      guests: guestsField("none", ({ backups }) => !backups),
      backups: { label: "Time Machine: give each person a private folder for backups", type: "checkbox" },
      quota: { ...quotaField(), shown: ({ backups }) => !!backups },
      comment: { label: "Comment", optional: true },
      withoutUndo: { ...withoutUndoField(false), shown: ({ volume, directory }) => !!directory && !keepsHistory(cluster, volume) },
      ...advancedFields(cluster, "Empty for a new folder. Those named replace the permissions of an existing one. / is the whole volume."),
    },
    command: ({ name, people, guests, backups, quota, comment, volume, directory, withoutUndo, ...rest }) =>
      command("share add", [name], {
        ...peopleOptions(peopleOf(people, backups)),
        ...(backups ? { "time-machine": true, quota } : { guests: guests !== "none" && guests }),
        ...{ volume, directory, comment, options: optionsOf(flagsOf(rest)).join(":"), yes: !!withoutUndo },
      }),
    async preview(values) {
      const { isPlain, request } = requestOf(values);
      return isPlain ? null : previewAccess(url`POST volumes/${values.volume}/shares/preview`, request);
    },
    async run(values) {
      const [{ volume, directory }, { isPlain, request }] = [values, requestOf(values)];
      if (isPlain) {
        if (!directory) throw new Refusal(400, { detail: "choose who may use the share", hint: "or an existing folder under Advanced" });
        return review(await ask<Change>("POST shares", request.share));
      }
      const { permissions, warnings } = await ask<Api["ShareMade"]>(url`POST volumes/${volume}/shares`, request);
      return result(volume, permissions, { warnings, removed: [] });
    },
  });

export const editShare = (cluster: Cluster, old: Share) =>
  action({
    title: `Edit share ${old.name}`,
    intro: "Clients of this share are disconnected, unless only the comment changes.",
    verb: "Save",
    fields: {
      comment: { label: "Comment", value: old.comment, optional: true },
      guests: guestsField(guestsOf(old), () => !old.perUser && !!old.directory),
      quota: { ...quotaField(old.userQuota), shown: () => old.perUser },
      withoutUndo: { ...withoutUndoField(false), shown: ({ guests }) => guests !== guestsOf(old) && !keepsHistory(cluster, old.volume) },
      ...advancedFields(cluster, "An existing folder. Leave empty for the whole volume.", old),
    },
    command({ volume, directory, comment, guests, quota, withoutUndo, ...rest }) {
      const values = {
        volume,
        directory,
        comment,
        options: optionsOf({ ...old, ...flagsOf(rest) }).join(":"),
        guests,
        quota: quota || "0",
      };
      const before = { ...old, options: optionsOf(old).join(":"), guests: guestsOf(old), quota: exactSize(old.userQuota) || "0" };
      return command("share set", [old.name], { yes: !!withoutUndo }) + named(changed(values, before));
    },
    async run({ volume, directory, comment, guests, quota, withoutUndo, ...rest }) {
      const isForGuests = guests !== guestsOf(old);
      const options = changed<object>({ volume, directory, comment, ...flagsOf(rest), userQuota: bytesOf(quota) }, old);
      const share = { ...options, ...(isForGuests && guestFlags(guests)) };
      if (!isForGuests || !directory) return review(await ask<Change>(url`PATCH shares/${old.name}`, share));

      const update = { share, guests: guests === "write-only" ? "write" : guests, withoutUndo: !!withoutUndo };
      const done = await ask<Api["ShareUpdated"]>(url`PATCH volumes/${volume}/shares/${old.name}`, update);
      return result(volume, done.permissions, done, old.name);
    },
  });

export const removeShare = (name: string) =>
  action({
    title: `Remove share ${name}`,
    intro: "Clients of this share are disconnected. No files are deleted.",
    verb: "Remove",
    grave: true,
    command: () => command("share remove", [name]),
    run: () => ask(url`DELETE shares/${name}`),
  });
