import { Plus } from "lucide";
import { type Api, ask, url } from "../api";
import type { PageProps } from "../place";
import { useResource } from "../polling";
import { command } from "../text";
import { Do } from "../ui/Dialog";
import type { FieldForm } from "../ui/Field";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";
import { Exports, placeFields } from "./Exports";
import { changed, named, review } from "./SharingChange";

type Share = Api["ShareOptions"];
type Change = Api["SharingChangeShareOptions"];

/** The field, its default, its label, and the option of the command for the other value. */
const switches = [
  ["readOnly", false, "Read-only", "ro"],
  ["encrypt", false, "Require encryption", "encrypt"],
  ["continuous", false, "Continuous availability (open files survive a failover)", "continuous"],
  ["accessBased", false, "Access-based enumeration (hide what a user cannot read)", "accessbased"],
  ["timeMachine", true, "Time Machine support", "notimemachine"],
  ["macOS", true, "macOS extensions", "nomacos"],
  ["streams", true, "Named streams", "nostreams"],
  ["followLinks", true, "Follow symbolic links", "nofollow"],
  ["keepInherited", false, "Keep the auto-inherited flag of ACLs", "keepinherited"],
  ["bypassTraverse", false, "Bypass traverse checking for Windows ACLs", "bypasstraverse"],
  ["macModes", false, "Allow macOS to set permission bits", "macmodes"],
  ["writeBack", false, "Write-back (acknowledge writes before they are durable)", "writeback"],
] as const;
type Switch = (typeof switches)[number][0];

const optionsOf = (values: Record<Switch, unknown>, hide: string[]) => [
  ...switches.filter(([name, usual]) => Boolean(values[name]) !== usual).map(([, , , option]) => option),
  ...hide.map((pattern) => `hide=${pattern}`),
];
const patternsOf = (text: string) => text.split("/").filter(Boolean);

const set = (cluster: Api["Overview"], old?: Share) =>
  action({
    title: old ? `Edit share ${old.name}` : "Add share",
    intro: old && "Clients of this share are disconnected, unless only the comment changes.",
    verb: "Save",
    fields: {
      name: { label: "Name", value: old?.name, fixed: !!old },
      ...placeFields(cluster, old),
      comment: { label: "Comment", value: old?.comment, optional: true },
      hide: { label: "Hidden names", value: old?.hide.join("/"), optional: true, hint: "Patterns separated by /, such as .*/*.tmp" },
      ...(Object.fromEntries(
        switches.map(([name, usual, label]) => [name, { label, type: "checkbox", value: old?.[name] ?? usual }]),
      ) as Record<Switch, FieldForm>),
    },
    command({ name, volume, directory, comment, hide, ...rest }) {
      const values = { volume, directory, comment, options: optionsOf(rest, patternsOf(hide)).join(":") };
      if (!old) return command("share add", [name], values);
      return command("share set", [name]) + named(changed(values, { ...old, options: optionsOf(old, old.hide).join(":") }));
    },
    async run(values) {
      const flags = Object.fromEntries(switches.map(([name]) => [name, Boolean(values[name])]));
      const share = { ...values, ...flags, hide: patternsOf(values.hide) };
      return review(
        old ? await ask<Change>(url`PATCH shares/${old.name}`, changed<object>(share, old)) : await ask<Change>("POST shares", share),
      );
    },
  });

const remove = ({ name }: Share) =>
  action({
    title: `Remove share ${name}`,
    intro: "Clients of this share are disconnected. No files are deleted.",
    verb: "Remove",
    grave: true,
    command: () => command("share remove", [name]),
    run: () => ask(url`DELETE shares/${name}`),
  });

export function Shares({ cluster }: PageProps) {
  const shares = useResource<Share[]>("shares", 10);
  return (
    <>
      <Card title="SMB shares" tools={<Do needs="administrator" label="Add share" icon={Plus} action={set(cluster)} />}>
        <Table
          of={shares}
          keyOf={(share) => share.name}
          empty="No shares."
          columns={{
            Name: (share) => share.name,
            Folder: (share) => `${share.volume}/${share.directory}`,
            Options: (share) => optionsOf(share, share.hide).join(", "),
            Comment: (share) => share.comment,
          }}
          actions={(share) => (
            <>
              <Do needs="administrator" label="Edit" action={set(cluster, share)} />
              <Do needs="administrator" label="Remove" action={remove(share)} />
            </>
          )}
        />
      </Card>
      <Exports cluster={cluster} />
    </>
  );
}
