import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { type Api, ask, isUser, may, url } from "../api";
import { command, count, moment, number, plain, utc } from "../text";
import { begin, showFailure } from "../ui/Dialog";
import { action } from "../ui/Form";

type Difference = Api["RestoreDifference"];

/** False in a read-only share. */
export const Restorable = createContext(true);

const pathsMax = 8;
const order = ["removed", "changed", "moved", "added"];

const hasChanges = (of: Difference) => of.added + of.changed + of.removed + (of.moved ?? 0) + (of.permissions ?? 0) > 0;

function Permissions({ of }: { of: Difference }) {
  const total = of.permissions ?? 0;
  const paths = (of.permissionPaths ?? []).slice(0, pathsMax);
  return total === 0 ? null : (
    <>
      <p>
        <strong>Warning: this reverts the owner, group, mode or ACL of {count(total, "path")}.</strong> Users who regain access can also
        read the history of these paths, including deleted files.
      </p>
      <ul class="changes">
        {paths.map((path) => (
          <li>{plain(path)}</li>
        ))}
        {total > paths.length && <li>and {number(total - paths.length)} more</li>}
      </ul>
      {!!of.gainers?.length && <p>More access for: {plain(of.gainers.join(", "))}.</p>}
      {!!of.losers?.length && <p>Less access for: {plain(of.losers.join(", "))}.</p>}
    </>
  );
}

function Changes({ of }: { of: Difference }) {
  const paths = [...of.paths].sort((one, two) => order.indexOf(one.change) - order.indexOf(two.change)).slice(0, pathsMax);
  const moved = of.moved ?? 0;
  const rest = of.added + of.changed + of.removed + moved - paths.length;
  return (
    <>
      <p>
        Files and folders: <strong>{number(of.removed)} removed</strong>, {number(of.changed)} changed, {number(of.added)} added
        {moved > 0 && `, ${number(moved)} moved back`}.
      </p>
      {paths.length > 0 && (
        <ul class="changes">
          {paths.map((one) => (
            <li>
              {one.change} {plain(one.path)}
            </li>
          ))}
          {rest > 0 && <li>and {number(rest)} more</li>}
        </ul>
      )}
      {of.servedPaths?.map((path) => (
        <p>
          <strong>{plain(path)} is removed or moved, and a share or export needs it.</strong>
        </p>
      ))}
      <Permissions of={of} />
      {!!of.skipped && <p>Skipped, because they are excluded from the history: {number(of.skipped)}.</p>}
      {!!of.dropped && (
        <>
          <p>
            <strong>Not restored, because that version was dropped when space was short: {count(of.dropped, "file")}.</strong> Present files
            of these names stay. Try a time before or after that burst of saves, a snapshot or a backup.
          </p>
          <ul>
            {of.droppedPaths?.map((path) => (
              <li>{plain(path)}</li>
            ))}
          </ul>
        </>
      )}
      {of.splitFiles > 0 && <p>Hard links to names outside this path are broken for {count(of.splitFiles, "file")}.</p>}
    </>
  );
}

function restore(volume: string, path: string, at: string, difference: Difference) {
  const name = path.split("/").filter(Boolean).pop() ?? volume;
  const asksName = path === "/" || difference.removed > 0;
  return action<string>({
    title: path === "/" ? `Restore volume ${volume}` : `Restore ${path}`,
    intro: `Restores the state of ${moment(difference.at)}. Files that are replaced or removed remain in the history.`,
    details: <Changes of={difference} />,
    verb: "Restore",
    grave: true,
    fields: {
      ...(asksName && {
        name: {
          label: "Confirm name",
          optional: true,
          hint: `Type ${name} to confirm.${may("administrator") ? " Not required when restoring to a new path." : ""}`,
        },
      }),
      ...(may("administrator") && { to: { label: "Restore to a new path instead", optional: true, hint: "The path must not exist yet." } }),
      ...(!!difference.permissions && { keep: { label: "Keep the present permissions", type: "checkbox", shown: ({ to }) => !to } }),
    },
    command: ({ to, keep }) => command("restore", [path], { at, to, "keep-permissions": !!keep && !to, volume }),
    async run({ name: typed, to, keep }) {
      if (asksName && !to && typed !== name) throw new Error(`type ${name} to confirm`);
      const done = await ask<Api["Restored"]>(url`POST volumes/${volume}/restore`, {
        path,
        at,
        to: to || null,
        ...(keep && !to && { keepPermissions: true }),
      });
      return (
        <>
          <p>Restored {count(done.files, "file")}.</p>
          {done.difference && <Changes of={done.difference} />}
          {done.difference?.replaces && hasChanges(done.difference) && (
            <p>
              The previous state is in the history at {moment(done.undo)}.{" "}
              <Restore label="Undo" volume={volume} path={path} at={utc(done.undo)} />
            </p>
          )}
        </>
      );
    },
  });
}

/** A button that previews what a restore would change, and asks for confirmation. */
export function Restore({ label, volume, path, at }: { label: string; volume: string; path: string; at: string }) {
  const isOwn = useContext(Restorable) && isUser() && path !== "/";
  async function preview(button: HTMLButtonElement) {
    if (button.ariaBusy) return;

    button.ariaBusy = "true";
    try {
      begin(restore(volume, path, at, await ask<Difference>(url`POST volumes/${volume}/restore/preview`, { path, at })));
    } catch (error) {
      showFailure(error as Error);
    }
    button.ariaBusy = null;
  }
  return may("operator") || isOwn ? (
    <button type="button" title={plain(`Restore ${path}`)} onClick={(event) => preview(event.currentTarget)}>
      {label}
    </button>
  ) : null;
}
