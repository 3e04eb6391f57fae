import { type Api, ask, url } from "../api";
import { command, count, daysPattern, exactDays, plain, secondsOf, size, when, withUnit } from "../text";
import type { FieldForm } from "../ui/Field";
import { action } from "../ui/Form";
import { isBucket, keyFile, Sheet } from "./Sheet";

type Backup = Api["BackupReport"];
type Setting = "endpoint" | "region" | "keyId" | "secret" | "keep" | "monthly" | "lock" | "rate" | "warn";
/** A value that is missing or empty is not sent. */
type Values = Partial<Record<Setting, string>>;

const days = { pattern: daysPattern };
const given = <T,>(text: string | undefined, read: (text: string) => T) => (text ? read(text) : undefined);

const requestOf = ({ endpoint, region, keyId, secret, keep, monthly, lock, rate, warn }: Values) => ({
  endpoint: endpoint?.trim() || undefined,
  region: region?.trim() || undefined,
  credentials: keyId || secret ? `${keyId ?? ""}:${secret ?? ""}` : undefined,
  keepSeconds: given(keep, secondsOf),
  monthly: given(monthly, Number),
  lockSeconds: given(lock, secondsOf),
  bytesPerSecond: given(rate, (text) => Math.round(Number(text) * 2 ** 20)),
  warnAfterSeconds: given(warn, secondsOf),
});

const optionsOf = ({ endpoint, region, keyId, secret, keep, monthly, lock, rate, warn }: Values) => ({
  endpoint,
  region,
  credentials: !!(keyId || secret) && keyFile,
  keep: given(keep, withUnit),
  monthly,
  lock: lock === "0" ? lock : given(lock, withUnit),
  rate,
  "warn-after": given(warn, withUnit),
});

const usual: Values = { keep: "30", monthly: "0", lock: "0", rate: "0" };

const valuesOf = (backup: Backup): Values => ({
  endpoint: backup.endpoint ?? "",
  region: backup.region ?? "",
  keep: exactDays(backup.keepSeconds),
  monthly: `${backup.monthly}`,
  lock: exactDays(backup.lockSeconds),
  rate: `${Number((backup.bytesPerSecond / 2 ** 20).toFixed(2))}`,
  warn: exactDays(backup.warnAfterSeconds),
});

/** The fields that are shown and were edited. What others have changed meanwhile thus stays. */
const changesOf = (fields: Record<Setting, FieldForm>, values: Record<string, string>): Values =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, { value, shown }]) =>
      (shown?.(values) ?? true) && values[name] !== (value ?? "") ? [[name, values[name]]] : [],
    ),
  );

/** `shown` decides on the fields of a bucket. */
function fieldsOf(first: Values, isNew: boolean, shown: FieldForm["shown"]): Record<Setting, FieldForm> {
  const key = { shown, optional: !isNew };
  return {
    endpoint: {
      label: "Endpoint",
      value: first.endpoint,
      shown,
      optional: !first.endpoint,
      hint: "Such as https://s3.example.com. Amazon S3 needs only the region.",
    },
    region: { label: "Region", value: first.region, shown, optional: !first.region },
    keyId: { ...key, label: "Access key ID", hint: isNew ? undefined : "Leave this and the secret empty to keep the present key." },
    secret: {
      ...key,
      label: "Secret access key",
      type: "password",
      autocomplete: "new-password",
      hint: `The command reads both from the file ${keyFile}, as ID:SECRET.`,
    },
    keep: {
      ...days,
      label: "Days to keep",
      value: first.keep,
      hint: "How long earlier states can be restored. Also a duration such as 12h or 4w.",
    },
    monthly: { label: "Months to keep", type: "number", value: first.monthly, hint: "The first state of so many months stays too." },
    lock: {
      ...days,
      label: "Days to lock",
      value: first.lock,
      shown,
      hint: "For so long nobody can delete what is kept, not even you. The bucket needs object lock. 0 is no lock.",
    },
    rate: {
      label: "Rate in MiB/s",
      value: first.rate,
      pattern: "\\d{1,6}(\\.\\d+)?",
      hint: "The most that a gateway sends. 0 is no limit.",
    },
    warn: {
      ...days,
      label: "Days until it is late",
      value: first.warn,
      optional: isNew,
      advanced: true,
      hint: "An older backup raises an alert. By default 1h for a bucket, and 8 for a directory.",
    },
  };
}

const inBucket = ({ kind }: Record<string, string>) => kind === "bucket";
const newSettings = fieldsOf(usual, true, inBucket);
const locationOf = (values: Record<string, string>) => (inBucket(values) ? values.bucket : values.directory)?.trim() ?? "";

export const add = action({
  title: "Add backup",
  intro: "The place is tested first. Then all volumes are sent to it, encrypted, and their changes follow every minute.",
  verb: "Add",
  fields: {
    kind: {
      label: "Place",
      choices: [
        ["directory", "A directory or USB disk"],
        ["bucket", "An S3 bucket"],
      ],
    },
    directory: {
      label: "Directory",
      shown: (values) => !inBucket(values),
      hint: "A new or empty directory on the server, such as /mnt/usb/nasgate. In a cluster, every gateway must see it.",
    },
    bucket: { label: "Bucket", shown: inBucket, pattern: " *[sS]3://.+", hint: "Such as s3://bucket/office. The bucket must exist." },
    ...newSettings,
    name: { label: "Name", optional: true, hint: "By default the last part of the location." },
  },
  command: (values) => command("backup add", [locationOf(values)], { name: values.name, ...optionsOf(changesOf(newSettings, values)) }),
  async run(values) {
    const request = { location: locationOf(values), name: values.name || undefined, ...requestOf(changesOf(newSettings, values)) };
    return <Sheet {...(await ask<Api["AddedBackup"]>("POST backups", request))} />;
  },
});

export function change(backup: Backup) {
  const fields = fieldsOf(valuesOf(backup), false, () => isBucket(backup));
  return action({
    title: `Change backup ${backup.name}`,
    verb: "Save",
    fields,
    command: (values) => command("backup set", [backup.name], optionsOf(changesOf(fields, values))),
    async preview(values) {
      const { keepSeconds = backup.keepSeconds, monthly = backup.monthly } = requestOf(changesOf(fields, values));
      return (
        (keepSeconds < backup.keepSeconds || monthly < backup.monthly) && (
          <p class="note warning" role="alert">
            Older states will be deleted from the backup within a day. This cannot be undone.
          </p>
        )
      );
    },
    run: (values) => ask(url`PATCH backups/${backup.name}`, requestOf(changesOf(fields, values))),
  });
}

export const showSheet = (backup: Backup) =>
  action({
    title: `Recovery sheet of ${backup.name}`,
    intro: "The sheet has the recovery key, which opens all backups of this cluster. The audit trail records that you have seen it.",
    verb: "Show",
    command: () => command("backup key"),
    run: async () => <Sheet backup={backup} {...(await ask<Api["RecoveryKeyReport"]>("GET backup-key"))} />,
  });

/** The API takes one volume at a time. */
async function askEach<T>({ volumes, unknownVolumes }: Backup, operation: (volume: string) => string) {
  const answers: T[] = [];
  for (const volume of [...volumes.map((one) => one.volume), ...unknownVolumes]) answers.push(await ask<T>(operation(volume)));
  return answers;
}

export const sync = (backup: Backup) =>
  action({
    title: `Sync backup ${backup.name}`,
    intro: "Sends all changes now, and waits until the backup has them. Do this before you unplug a disk.",
    verb: "Sync",
    command: () => command("backup sync", [backup.name]),
    async run() {
      const volumes = await askEach<Api["BackupProgress"]>(backup, (volume) => url`POST volumes/${volume}/backups/${backup.name}/sync`);
      return (
        <>
          {volumes.map(({ volume, completeAt, lostBytes }) => (
            <p class={`note ${lostBytes ? "bad" : "good"}`}>
              Volume {volume} is backed up{completeAt && ` as of ${when(completeAt)}`}
              {lostBytes > 0 && `, without ${size(lostBytes)} that it has lost`}.
            </p>
          ))}
        </>
      );
    },
  });

const Check = ({ of: { volume, storedBytes, readBytes, hasRebuilt, damagedObjects, damaged } }: { of: Api["BackupCheckReport"] }) => (
  <>
    <p class={`note ${damagedObjects ? "bad" : "good"}`}>
      Volume {volume}: {damagedObjects ? `${count(damagedObjects, "object")} missing or damaged` : "no damage found"}. {size(readBytes)} of{" "}
      {size(storedBytes)} read, and the metadata was {hasRebuilt ? "rebuilt" : "not rebuilt"}.
      {damagedObjects > 0 && " The present state is sent again. Earlier states that need these objects stay damaged."}
    </p>
    {damaged.length > 0 && <pre>{damaged.map(plain).join("\n")}</pre>}
  </>
);

export const verify = (backup: Backup) =>
  action({
    title: `Verify backup ${backup.name}`,
    intro: "Rebuilds the metadata from the backup alone, and reads a sample of the content. A provider may charge for what is read.",
    verb: "Verify",
    fields: { all: { label: "Read all of the present state", type: "checkbox" } },
    command: ({ all }) => command("backup verify", [backup.name], { all: !!all }),
    async run({ all }) {
      const operation = (volume: string) => url`POST volumes/${volume}/backups/${backup.name}/verify?all=${!!all}`;
      const checks = await askEach<Api["BackupCheckReport"]>(backup, operation);
      return (
        <>
          {checks.map((check) => (
            <Check of={check} />
          ))}
        </>
      );
    },
  });

export const remove = ({ name, location }: Backup) =>
  action({
    title: `Remove backup ${name}`,
    intro: `Changes are no longer sent to ${location}. Nothing there is deleted, and the recovery key still opens it.`,
    verb: "Remove",
    grave: true,
    command: () => command("backup remove", [name]),
    run: () => ask(url`DELETE backups/${name}`),
  });

export const resume = action({
  title: "Make this the real site",
  intro:
    "This site takes over the backups, the service addresses and the domain account. Do this only if the old site is gone for good. " +
    "It cannot be undone.",
  verb: "Resume",
  grave: true,
  command: () => command("backup resume"),
  run: () => ask("POST restored-site/resume"),
});
