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

type Share = Api["ShareOptions"];

/** The field, its default, its label, and the option of the command for the other value. */
const switches = [
  ["readOnly", false, "Read only", "ro"],
  ["encrypt", false, "Only encrypted connections", "encrypt"],
  ["continuous", false, "Open files outlive a failover", "continuous"],
  ["accessBased", false, "People see only what they may read", "accessbased"],
  ["timeMachine", true, "Offer it for Time Machine", "notimemachine"],
  ["macOS", true, "Extensions for macOS", "nomacos"],
  ["streams", true, "Named streams", "nostreams"],
  ["followLinks", true, "Follow symbolic links", "nofollow"],
  ["keepInherited", false, "Keep the auto-inherited flag of access lists", "keepinherited"],
  ["writeBack", false, "Answer writes before they are durable", "writeback"],
] as const;
type Switch = (typeof switches)[number][0];

const optionsOf = (values: Record<Switch, unknown>, hide: string[]) => [
  ...switches.filter(([name, usual]) => Boolean(values[name]) !== usual).map(([, , , option]) => option),
  ...hide.map((pattern) => `hide=${pattern}`),
];
const patternsOf = (text: string) => text.split("/").filter(Boolean);

const set = (cluster: Api["Overview"], others: Share[], old?: Share) =>
  action({
    title: old ? `Change the share ${old.name}` : "Add a share",
    intro: old && "People who use it are disconnected, unless only the comment changes.",
    verb: "Save",
    fields: {
      name: { label: "Name", value: old?.name, fixed: !!old },
      ...placeFields(cluster, old),
      comment: { label: "Comment", value: old?.comment, optional: true },
      hide: { label: "Hidden names", value: old?.hide.join("/"), optional: true, hint: "Patterns, separated by /, such as .*/*.tmp" },
      ...(Object.fromEntries(
        switches.map(([name, usual, label]) => [name, { label, type: "checkbox", value: old?.[name] ?? usual }]),
      ) as Record<Switch, FieldForm>),
    },
    command: ({ name, volume, directory, comment, hide, ...rest }) =>
      command("share set", [name], { volume, directory, comment, options: optionsOf(rest, patternsOf(hide)).join(":") }),
    async run(values) {
      if (others.some((other) => other.name.toLowerCase() === values.name.toLowerCase())) throw new Error("there is such a share already");
      const flags = Object.fromEntries(switches.map(([name]) => [name, Boolean(values[name])]));
      await ask(url`PUT shares/${values.name}`, { ...values, ...flags, hide: patternsOf(values.hide) });
    },
  });

const remove = ({ name }: Share) =>
  action({
    title: `Remove the share ${name}`,
    intro: "People who use it are disconnected. The files stay.",
    verb: "Remove",
    grave: true,
    command: () => command("share remove", [name]),
    run: () => ask(url`DELETE shares/${name}`),
  });

export function Shares({ cluster }: PageProps) {
  const shares = useResource<Share[]>("shares", 10);
  return (
    <>
      <Card
        title="Shares over SMB"
        tools={<Do needs="administrator" label="Add share" icon={Plus} action={set(cluster, shares.value ?? [])} />}
      >
        <Table
          of={shares}
          keyOf={(share) => share.name}
          empty="Nothing is shared."
          columns={{
            Name: (share) => share.name,
            Folder: (share) => `${share.volume}/${share.directory}`,
            Options: (share) => optionsOf(share, share.hide).join(", "),
            Comment: (share) => share.comment,
          }}
          actions={(share) => (
            <>
              <Do needs="administrator" label="Change" action={set(cluster, [], share)} />
              <Do needs="administrator" label="Remove" action={remove(share)} />
            </>
          )}
        />
      </Card>
      <Exports cluster={cluster} />
    </>
  );
}
