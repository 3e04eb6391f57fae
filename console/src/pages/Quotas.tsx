import { Plus } from "lucide";
import { type Api, ask, url } from "../api";
import { suggest } from "../domain/Accounts";
import type { PageProps } from "../place";
import { useResource } from "../polling";
import { command, exactSize, moment, number, ownerName, size } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge, Card, Meter } from "../ui/parts";
import { Table } from "../ui/Table";

type Quota = Api["QuotaReport"];

const sizeField = (label: string, hint: string, bytes = 0) => ({
  label,
  hint,
  value: exactSize(bytes),
  // The gateway parses the size. A number without a unit would be bytes, which is rarely meant.
  pattern: "0|.*[A-Za-z] *",
  optional: true,
});

/** Omitted limits are left unchanged, also when "Add" hits an existing quota. So a cleared field must be sent as 0. */
const orNone = (text: string, old?: number) => text || (old ? "0" : undefined);

const set = (volume: string, old?: Quota) =>
  action({
    title: old ? `Edit quota for ${old.name}` : "Add quota",
    verb: "Save",
    fields: {
      kind: { label: "Type", value: old?.kind, choices: ["directory", "user", "group"], fixed: !!old },
      name: { label: "Path or name", below: suggest(), value: old?.name, fixed: !!old },
      hard: sizeField("Hard limit", "With a unit, such as 50G or 1.5T. Writes beyond this limit fail.", old?.limits.hardBytes),
      soft: sizeField("Soft limit", "With a unit. Can be exceeded for a grace period of seven days.", old?.limits.softBytes),
      hardFiles: {
        label: "Hard file limit",
        hint: "A number of files, such as 50000 or 1M.",
        value: old?.limits.hardFiles,
        optional: true,
      },
      softFiles: { label: "Soft file limit", value: old?.limits.softFiles, optional: true },
    },
    command: ({ kind, name, hard, soft, hardFiles, softFiles }) =>
      command("quota set", [kind, name], {
        hard: orNone(hard, old?.limits.hardBytes),
        soft: orNone(soft, old?.limits.softBytes),
        "hard-files": orNone(hardFiles, old?.limits.hardFiles),
        "soft-files": orNone(softFiles, old?.limits.softFiles),
        volume,
      }),
    async run({ kind, name, hard, soft, hardFiles, softFiles }) {
      if (![hard, soft, hardFiles, softFiles].some((text) => /[1-9]/.test(text))) throw new Error("enter at least one limit");

      const limits = {
        hardBytes: orNone(hard, old?.limits.hardBytes),
        softBytes: orNone(soft, old?.limits.softBytes),
        hardFiles: orNone(hardFiles, old?.limits.hardFiles),
        softFiles: orNone(softFiles, old?.limits.softFiles),
      };
      await ask(url`PATCH volumes/${volume}/quotas/${kind}?name=${name}`, limits);
    },
  });

const remove = (volume: string, { kind, name }: Quota) =>
  action({
    title: `Remove quota for ${name}`,
    verb: "Remove",
    command: () => command("quota remove", [kind, name], { volume }),
    run: () => ask(url`DELETE volumes/${volume}/quotas/${kind}?name=${name}`),
  });

const usage = (used: number, soft: number, hard: number, format: (value: number) => string) => (
  <span>
    {format(used)}{" "}
    <small>
      {hard > 0 && `of ${format(hard)}`} {soft > 0 && `(soft ${format(soft)})`}
    </small>
    {hard + soft > 0 && <Meter label="Used" used={used} of={hard || soft} />}
  </span>
);

export function Quotas({ volume: { name: volume } }: PageProps) {
  const quotas = useResource<Api["QuotaList"]>(url`volumes/${volume}/quotas`);
  return (
    <Card title="Limits and usage" tools={<Do needs="operator" label="Add quota" icon={Plus} action={set(volume)} />}>
      {quotas.value?.isCounting && <p class="note calm">Usage of existing files is still being calculated.</p>}
      <Table
        of={quotas}
        keyOf={(quota) => quota.kind + quota.name}
        arrange={(all) => all.toSorted((one, other) => other.bytes - one.bytes)}
        empty="No quotas. Once you add one, usage per user and group is shown here too."
        columns={{
          Name: (quota) => ownerName(quota.name),
          Type: (quota) => (quota.isMissing ? "deleted directory" : quota.kind),
          Space: ({ bytes, limits }) => usage(bytes, limits.softBytes, limits.hardBytes, size),
          Files: ({ files, limits }) => usage(files, limits.softFiles, limits.hardFiles, number),
          "Grace period": ({ graceEnds }) => graceEnds && <Badge tone="warning" text={`until ${moment(graceEnds).slice(0, 10)}`} />,
        }}
        actions={(quota) => (
          <>
            {Object.values(quota.limits).some(Boolean) && <Do needs="operator" label="Remove" action={remove(volume, quota)} />}
            {!quota.isMissing && <Do needs="operator" label="Edit" action={set(volume, quota)} />}
          </>
        )}
      />
    </Card>
  );
}
