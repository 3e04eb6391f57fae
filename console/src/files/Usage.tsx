import { type Api, url } from "../api";
import { link } from "../place";
import { useResource } from "../polling";
import { command, count, join, nameOf, number, parentOf, plain, size } from "../text";
import { Card, Copyable, Icon, Name } from "../ui/parts";
import { Table } from "../ui/Table";
import { Crumbs, Gaps, iconOf } from "./Directory";
import { folderLink } from "./listing";

type Item = Api["SpaceItem"];

const largestMax = 10;

export const usageLink = (path: string, at: string) => link("files", { path, at, view: "usage" });

/** What takes the space in a folder, now or at a point in time. */
export function Usage({ volume, path, at }: { volume: string; path: string; at: string }) {
  const usage = useResource<Api["SpaceReport"]>(url`volumes/${volume}/usage?path=${path}&at=${at}`, 0);
  const report = usage.value;
  function named({ name, type }: Item) {
    const whole = join(path, name);
    return (
      <span class="named">
        <Icon of={iconOf(type)} />
        <a href={type === "directory" ? usageLink(whole, at) : folderLink(parentOf(whole), at, { find: nameOf(whole) })}>
          <Name of={name} />
        </a>
      </span>
    );
  }
  const portion = (item: Item) => (
    <progress class="portion" aria-label="Portion of the folder" value={item.bytes} max={report?.bytes || 1} />
  );
  const tools = (
    <a class="button" href={folderLink(path, at)}>
      Show files
    </a>
  );
  return (
    <>
      <Card title={at ? `Space used at ${plain(at)}` : "Space used"} tools={tools}>
        <Crumbs volume={volume} path={path} linkTo={(folder) => usageLink(folder, at)} />
        {report && (
          <p>
            <b>{size(report.bytes)}</b> in {count(report.files, "file")}, without earlier versions and copies on other nodes.
          </p>
        )}
        <Gaps of={report} />
        <Table
          of={usage}
          empty="There are no files here."
          columns={{
            Name: named,
            Size: (item) => size(item.bytes),
            Files: (item) => item.type === "directory" && number(item.files),
            Portion: portion,
          }}
        />
        <Copyable text={command("file usage", [path], { at, volume })} />
      </Card>
      {report?.items.some((item) => item.type === "directory") && (
        <Card title="Largest files">
          <Table of={{ value: report.largest.slice(0, largestMax) }} empty="" columns={{ Name: named, Size: (item) => size(item.bytes) }} />
        </Card>
      )}
    </>
  );
}
