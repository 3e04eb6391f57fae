import { FolderPlus, History, Upload } from "lucide";
import { useRef } from "preact/hooks";
import { type Api, ask, may, url } from "../api";
import { Directory, useDirectory } from "../files/Directory";
import { dismiss, upload, uploads } from "../files/transfers";
import { link, type PageProps, parameter } from "../place";
import { useStore } from "../store";
import { command, count, join, quote } from "../text";
import { begin, Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card, Failure, Icon } from "../ui/parts";
import { Table } from "../ui/Table";

const makeFolder = (volume: string, path: string) =>
  action({
    title: "New folder",
    verb: "Create",
    fields: { name: { label: "Name" } },
    command: ({ name }) => command("file mkdir", [join(path, name)], { volume }),
    run: ({ name }) => ask(url`POST volumes/${volume}/directories?path=${join(path, name)}`),
  });

const rename = (volume: string, directory: string, old: string) =>
  action({
    title: `Rename ${old}`,
    verb: "Rename",
    fields: { name: { label: "Name", value: old }, folder: { label: "Destination folder", value: directory } },
    command: ({ name, folder }) => command("file move", [join(directory, old), join(folder, name)], { volume }),
    run: ({ name, folder }) => ask(url`POST volumes/${volume}/rename`, { from: join(directory, old), to: join(folder, name) }),
  });

const undoHint = (volume: Api["VolumeReport"]) => (volume.history ? "You can restore it under Snapshots." : "This cannot be undone.");

const remove = (volume: Api["VolumeReport"], path: string, recursive: boolean) =>
  action({
    title: `Delete ${path}`,
    intro: `${recursive ? "Everything in the folder is deleted too. " : ""}${undoHint(volume)}`,
    verb: "Delete",
    grave: true,
    command: () => command("file remove", [path], { recursive, volume: volume.name }),
    run: () => ask(url`DELETE volumes/${volume.name}/files?path=${path}&recursive=${recursive}`),
  });

const replace = (volume: Api["VolumeReport"], path: string, files: File[]) =>
  action({
    title: `Replace ${count(files.length, "file")}`,
    intro: `This overwrites the content of ${files.map((file) => file.name).join(", ")}. ${undoHint(volume)}`,
    verb: "Replace",
    grave: true,
    command: () =>
      files
        .map(({ name }) => `${command("file put", [join(path, name)], { replace: true, volume: volume.name })} <${quote(name)}`)
        .join("\n"),
    async run() {
      for (const file of files) upload(volume.name, join(path, file.name), file, true);
    },
  });

export function Files({ volume }: PageProps) {
  const path = parameter("path") || "/";
  const directory = useDirectory(volume.name, path, "");
  const picker = useRef<HTMLInputElement>(null);
  function take(input: HTMLInputElement) {
    const files = [...(input.files ?? [])];
    const present = files.filter((file) => directory.listing.value?.items.some((entry) => entry.name === file.name));
    for (const file of files) if (!present.includes(file)) upload(volume.name, join(path, file.name), file, false);
    if (present.length > 0) begin(replace(volume, path, present));
    input.value = "";
  }
  const tools = (
    <>
      <a class="button" href={link("snapshots", { path })}>
        <Icon of={History} />
        Earlier versions
      </a>
      <Do needs="operator" label="New folder" icon={FolderPlus} action={makeFolder(volume.name, path)} />
      {may("operator") && (
        <button type="button" class="first" onClick={() => picker.current?.click()}>
          <Icon of={Upload} />
          Upload
        </button>
      )}
      <input ref={picker} type="file" multiple hidden onChange={(event) => take(event.currentTarget)} />
    </>
  );
  return (
    <>
      <Uploads />
      <Card title="Current files" tools={tools}>
        <Directory
          of={directory}
          actions={(entry, whole) => (
            <>
              <Do needs="operator" label="Rename" action={rename(volume.name, path, entry.name)} />
              <Do needs="operator" label="Delete" action={remove(volume, whole, entry.type === "directory")} />
            </>
          )}
        />
      </Card>
    </>
  );
}

function Uploads() {
  const value = useStore(uploads);
  return value.length === 0 ? null : (
    <Card title="Uploads">
      <Table
        of={{ value }}
        empty=""
        columns={{
          File: (one) => one.path,
          Progress: (one) =>
            one.error ? <Failure error={one.error} /> : <progress aria-label="Uploaded" value={one.sent} max={one.file.size || 1} />,
        }}
        actions={(one) => (
          <button type="button" onClick={() => dismiss(one)}>
            {one.error ? "Dismiss" : "Cancel"}
          </button>
        )}
      />
    </Card>
  );
}
