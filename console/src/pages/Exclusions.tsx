import { Plus } from "lucide";
import { type Api, ask, url } from "../api";
import { useResource } from "../polling";
import { command, plain } from "../text";
import { Do } from "../ui/Dialog";
import { folderField } from "../ui/FolderPicker";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";

export const exclude = (volume: string) =>
  action({
    title: "Exclude a folder from the history",
    intro: "For recordings and dumps. Files that are created there from now on can be restored only from snapshots.",
    verb: "Exclude",
    fields: { path: folderField(volume, { label: "Folder" }) },
    command: ({ path }) => command("history exclude", [path], { volume }),
    run: ({ path }) => ask(url`PUT volumes/${volume}/exclusions?path=${path}`),
  });

const include = (volume: string, path: string) =>
  action({
    title: `Include ${plain(path)} in the history`,
    intro: "All its files have a history from now on.",
    verb: "Include",
    command: () => command("history include", [path], { volume }),
    run: () => ask(url`DELETE volumes/${volume}/exclusions?path=${path}`),
  });

export function Exclusions({ volume }: { volume: string }) {
  const answer = useResource<Api["ExclusionList"]>(url`volumes/${volume}/exclusions`, 30);
  return (
    <Card title="Folders without history" tools={<Do needs="administrator" label="Exclude folder" icon={Plus} action={exclude(volume)} />}>
      <Table
        of={answer}
        empty="All folders have a history."
        columns={{ Folder: (one) => plain(one.path) }}
        actions={(one) => <Do needs="administrator" label="Include" action={include(volume, one.path)} />}
      />
    </Card>
  );
}
