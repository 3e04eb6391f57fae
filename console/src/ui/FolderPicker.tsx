import { CornerLeftUp, Folder } from "lucide";
import { useRef } from "preact/hooks";
import { type Api, ask, Refusal, url } from "../api";
import { usePolling } from "../polling";
import { join, nameOf, number, parentOf } from "../text";
import type { FieldForm } from "./Field";
import { Icon, Name } from "./parts";

const foldersMax = 200;

/** A form field for a folder of a volume. Its value is a path from the root, which the user can also type. It need not exist. */
export const folderField = (volume: string, form: FieldForm): FieldForm => ({
  ...form,
  below: (value, change) => <FolderPicker volume={volume} value={value} change={change} />,
});

async function listFolders(volume: string, folder: string, find: string, signal: AbortSignal) {
  const operation = url`GET volumes/${volume}/entries?path=${folder}&find=${find}&directories=true&limit=${foldersMax}`;
  return { folder, find, ...(await ask<Api["EntryPage"]>(operation, undefined, signal)) };
}

/** Lists the folders in the chosen one. While a name is incomplete, it lists those beside it that match. */
export function FolderPicker({ volume, value, change }: { volume: string; value: string; change: (path: string) => void }) {
  const path = `/${value.split("/").filter(Boolean).join("/")}`;
  const { value: page, error } = usePolling(`${volume}:${path}`, 0, (signal) =>
    listFolders(volume, path, "", signal).catch((refusal) => {
      if (!(refusal instanceof Refusal && refusal.status === 404)) throw refusal;
      return listFolders(volume, parentOf(path), nameOf(path), signal);
    }),
  );
  const up = useRef<HTMLButtonElement>(null);
  function enter(event: MouseEvent, folder: string) {
    // The second click of a double click would hit a folder of the new list.
    if (event.detail > 1) return;
    change(folder);
    up.current?.focus();
  }
  return (
    <fieldset class="picker" aria-label="Folders" aria-busy={!page && !error}>
      <button ref={up} type="button" aria-disabled={path === "/"} onClick={() => change(parentOf(path))}>
        <Icon of={CornerLeftUp} />
        Up one folder
      </button>
      {page?.find && <small>This folder does not exist.</small>}
      {page?.items.map(({ name }) => (
        <button type="button" onClick={(event) => enter(event, join(page.folder, name))}>
          <Icon of={Folder} />
          <Name of={name} />
        </button>
      ))}
      {page?.total === 0 && !page.find && <small>There are no folders in it.</small>}
      {page?.next && <small>There are {number(page.total - page.items.length)} more. Type a part of the name to find one.</small>}
      {error && (
        <small>
          <Name of={error.message} />
        </small>
      )}
    </fieldset>
  );
}
