import type { ComponentChildren } from "preact";
import { type Api, ask, may, Refusal, url } from "../api";
import { openPermissions } from "../permissions/Permissions";
import { useResource } from "../polling";
import { Store, useStore } from "../store";
import { command, count, join, nameOf, number, parentOf, plain } from "../text";
import { Do } from "../ui/Dialog";
import { folderField } from "../ui/FolderPicker";
import { action } from "../ui/Form";
import { Name } from "../ui/parts";

type Volume = Api["VolumeReport"];

/** A file or a folder that the user has chosen. */
export interface Chosen {
  path: string;
  isFolder: boolean;
  /** Called once it has been renamed, moved or deleted. */
  gone?: () => void;
}

const shownMax = 6;
const parallelMax = 4;

export function Some({ paths }: { paths: string[] }) {
  return (
    <ul class="changes">
      {paths.slice(0, shownMax).map((path) => (
        <li>
          <Name of={path} />
        </li>
      ))}
      {paths.length > shownMax && <li>and {number(paths.length - shownMax)} more</li>}
    </ul>
  );
}

function Remaining({ left, total }: { left: Store<Set<Chosen>>; total: number }) {
  const rest = useStore(left);
  return (
    <>
      <Some paths={[...rest].map((one) => one.path)} />
      {rest.size < total && <progress aria-label="Done" value={total - rest.size} max={total} />}
    </>
  );
}

/** Applies a step to each entry. One refusal does not stop the others, and a second attempt takes only those that are left. */
function batchOf(chosen: Chosen[]) {
  const left = new Store(new Set(chosen));
  async function run(step: (one: Chosen) => Promise<unknown>) {
    const [next, errors] = [[...left.value].values(), [] as Error[]];
    async function apply(one: Chosen): Promise<void> {
      try {
        await step(one);
        one.gone?.();
        left.value.delete(one);
        left.set(left.value);
      } catch (error) {
        if (!(error instanceof Refusal && error.status === 429)) return void errors.push(error as Error);
        await new Promise((resolve) => setTimeout(resolve, 1000));
        await apply(one);
      }
    }
    await Promise.all(
      Array.from({ length: parallelMax }, async () => {
        for (const one of next) await apply(one);
      }),
    );
    if (errors.length > 0)
      throw errors.length === 1 ? errors[0] : new Error(`${errors[0]?.message}; ${number(errors.length - 1)} more failed`);
  }
  return { run, details: chosen.length > 1 && <Remaining left={left} total={chosen.length} /> };
}

/** Shares and exports name their folders by path, and do not follow them. */
function Served({ volume, chosen }: { volume: string; chosen: Chosen[] }) {
  const shares = useResource<Api["ShareOptions"][]>("shares", 0).value ?? [];
  const exports = useResource<Api["ExportOptions"][]>("exports", 0).value ?? [];
  const names = [...shares, ...exports.map((one) => ({ ...one, name: one.path }))]
    .filter((one) => one.volume === volume && chosen.some(({ path }) => `/${one.directory}/`.startsWith(`${path}/`)))
    .map((one) => one.name);
  return names.length > 0 ? <p class="note warning">{plain(`This is shared as ${names.join(", ")}, which will stop working.`)}</p> : null;
}

const withWarning = (volume: string, chosen: Chosen[], details?: ComponentChildren) => (
  <>
    {details}
    {chosen.some((one) => one.isFolder) && <Served volume={volume} chosen={chosen} />}
  </>
);

const subjectOf = ([first, ...others]: Chosen[]) => (others.length === 0 ? first?.path : count(others.length + 1, "item"));

const rename = (volume: string, { path, isFolder, gone }: Chosen) =>
  action({
    title: `Rename ${nameOf(path)}`,
    details: withWarning(volume, [{ path, isFolder }]),
    verb: "Rename",
    fields: { name: { label: "Name", value: nameOf(path) } },
    command: ({ name }) => command("file move", [path, join(parentOf(path), name)], { volume }),
    run: ({ name }) => ask(url`POST volumes/${volume}/rename`, { from: path, to: join(parentOf(path), name) }).then(gone),
  });

export function move(volume: string, chosen: Chosen[], destination: string) {
  const { run, details } = batchOf(chosen);
  return action({
    title: `Move ${subjectOf(chosen)}`,
    intro: "What follows its folder gets the ACL of the new one. What has its own ACL keeps it.",
    details: withWarning(volume, chosen, details),
    verb: "Move",
    fields: { folder: folderField(volume, { label: "Destination folder", value: destination }) },
    command: ({ folder }) => chosen.map(({ path }) => command("file move", [path, join(folder, nameOf(path))], { volume })).join("\n"),
    run: ({ folder }) => run(({ path }) => ask(url`POST volumes/${volume}/rename`, { from: path, to: join(folder, nameOf(path)) })),
  });
}

export const restoreHint = "You can restore it under Snapshots, unless its folder is excluded from the history.";

export function remove({ name: volume, history }: Volume, chosen: Chosen[]) {
  const { run, details } = batchOf(chosen);
  const folders = chosen.filter((one) => one.isFolder).length;
  const contents = folders === 0 ? "" : `Everything in ${folders === 1 ? "the folder" : `the ${number(folders)} folders`} is deleted too. `;
  return action({
    title: `Delete ${subjectOf(chosen)}`,
    intro: contents + (history ? restoreHint : "This cannot be undone."),
    details: withWarning(volume, chosen, details),
    verb: "Delete",
    grave: true,
    command: () => chosen.map(({ path, isFolder }) => command("file remove", [path], { recursive: isFolder, volume })).join("\n"),
    run: () => run(({ path, isFolder }) => ask(url`DELETE volumes/${volume}/files?path=${path}&recursive=${isFolder}`)),
  });
}

/** The actions in the row of a current file or folder. */
export function RowActions({ volume, of }: { volume: Volume; of: Chosen }) {
  return (
    <>
      {may("viewer") && (
        <button type="button" onClick={() => openPermissions(volume.name, of.path)}>
          Permissions
        </button>
      )}
      <Do needs="operator" label="Rename" action={rename(volume.name, of)} />
      <Do needs="operator" label="Move" action={move(volume.name, [of], parentOf(of.path))} />
      <Do needs="operator" label="Delete" action={remove(volume, [of])} />
    </>
  );
}

/** The actions for all selected rows. */
export function SelectionActions({ volume, of, folder }: { volume: Volume; of: Chosen[]; folder: string }) {
  return (
    <>
      <Do needs="operator" label="Move selected" action={move(volume.name, of, folder)} />
      <Do needs="operator" label="Delete selected" action={remove(volume, of)} />
    </>
  );
}
