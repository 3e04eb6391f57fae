import { ChartPie, FolderDown, FolderPlus, FolderUp, History, type IconNode, Upload } from "lucide";
import { useRef } from "preact/hooks";
import { ask, may, url } from "../api";
import { Directory, Download } from "../files/Directory";
import { downloadArchive } from "../files/downloads";
import { useDropping } from "../files/dropping";
import { useDirectory } from "../files/listing";
import { type LocalEntry, upload } from "../files/queue";
import { move, RowActions, SelectionActions } from "../files/RowActions";
import { Uploads } from "../files/Uploads";
import { Usage, usageLink } from "../files/Usage";
import { link, type PageProps, parameter } from "../place";
import { command, join } from "../text";
import { begin, Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card, Icon } from "../ui/parts";

const makeFolder = (volume: string, path: string) =>
  action({
    title: "New folder",
    verb: "Create",
    fields: { name: { label: "Name" } },
    command: ({ name }) => command("file mkdir", [join(path, name)], { volume }),
    run: ({ name }) => ask(url`POST volumes/${volume}/directories?path=${join(path, name)}`),
  });

export function Files({ cluster, volume }: PageProps) {
  const path = parameter("path") || "/";
  return (
    <>
      {may("operator") && <Uploads volumes={cluster.volumes} />}
      {parameter("view") === "usage" ? (
        <Usage volume={volume.name} path={path} at={parameter("at")} />
      ) : (
        <Current volume={volume} path={path} />
      )}
    </>
  );
}

function Current({ volume, path }: { volume: PageProps["volume"]; path: string }) {
  const directory = useDirectory(volume.name, path, "");
  const mayChange = may("operator");
  useDropping(mayChange, {
    upload: (folder, entries) => upload(volume.name, folder, entries),
    move: (folder, chosen) => begin(move(volume.name, chosen, folder)),
  });
  const take = (entries: LocalEntry[]) => upload(volume.name, path, entries);
  const tools = (
    <>
      <a class="button" href={link("snapshots", { path })}>
        <Icon of={History} />
        Earlier versions
      </a>
      <Do needs="operator" label="New folder" icon={FolderPlus} action={makeFolder(volume.name, path)} />
      <a class="button" href={usageLink(path, "")}>
        <Icon of={ChartPie} />
        Space used
      </a>
      <Download label="Download folder" begin={() => downloadArchive(volume.name, path, "")}>
        <Icon of={FolderDown} />
      </Download>
      {mayChange && <Chooser label="Upload folder" icon={FolderUp} ofFolder take={take} />}
      {mayChange && <Chooser label="Upload" icon={Upload} take={take} />}
    </>
  );
  return (
    <Card title="Current files" tools={tools}>
      <Directory
        of={directory}
        actions={(_, chosen) => <RowActions volume={volume} of={chosen} />}
        selectionActions={mayChange ? (chosen) => <SelectionActions volume={volume} of={chosen} folder={path} /> : undefined}
      />
    </Card>
  );
}

function Chooser({ label, icon, ofFolder, take }: { label: string; icon: IconNode; ofFolder?: true; take: (all: LocalEntry[]) => void }) {
  const input = useRef<HTMLInputElement>(null);
  function chosen(from: HTMLInputElement) {
    take([...(from.files ?? [])].map((file) => ({ path: file.webkitRelativePath || file.name, file })));
    from.value = "";
  }
  return (
    <>
      <button type="button" class={ofFolder ? "" : "first"} onClick={() => input.current?.click()}>
        <Icon of={icon} />
        {label}
      </button>
      <input ref={input} type="file" multiple hidden {...{ webkitdirectory: ofFolder }} onChange={(event) => chosen(event.currentTarget)} />
    </>
  );
}
