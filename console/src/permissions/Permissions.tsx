import { type Api, ask, may, url } from "../api";
import { suggest } from "../domain/Accounts";
import { command, plain } from "../text";
import { begin, show, showFailure } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Table } from "../ui/Table";
import { Explanation } from "./Explanation";
import { Job } from "./Job";
import { changeOf, levelsOf, optionsOf, peopleField, readOrWrite } from "./People";
import { previewAccess } from "./Preview";

type Report = Api["PermissionReport"];

const words = { write: "read and write", read: "read only", none: "no access" };

const originOf = ({ follows, limitedBy, path }: Report) =>
  [
    follows === true && "It follows its parent folder. A change here gives it its own ACL.",
    follows === false && "It has its own ACL.",
    limitedBy &&
      (limitedBy === path ? "Nobody gets more below it than this ACL gives." : `Nobody gets more than the ACL of ${limitedBy} gives.`),
  ]
    .filter(Boolean)
    .join(" ");

const Facts = ({ of }: { of: Report }) => (
  <>
    {originOf(of) && <p>{plain(originOf(of))}</p>}
    <small>
      {plain(
        `Owner: ${of.owner} (${words[of.ownerAccess]}). The entry of a user counts before those of groups. Whoever loses the right to write no longer owns their files.`,
      )}
    </small>
    {of.windowsEntries && (
      <details>
        <summary>This is the closest POSIX ACL to its Windows ACL</summary>
        {of.windowsEntries.map((entry) => (
          <p>{plain(entry)}</p>
        ))}
      </details>
    )}
  </>
);

/** Asked only where nothing could undo a change. */
export const withoutUndoField = (keepsHistory: boolean) =>
  ({ label: "Continue although this volume keeps no history to undo it", type: "checkbox", shown: () => !keepsHistory }) as const;

function edit(volume: string, report: Report, keepsHistory: boolean, isPerUser: boolean) {
  const { path } = report;
  const people = peopleField({
    listed: report.entries,
    levels: (kind) => {
      const granted: ReturnType<typeof readOrWrite> = isPerUser ? [["read", "Has a folder"]] : readOrWrite(kind);
      return kind === "user" ? [...granted, ["none", "Denied"]] : granted;
    },
  });
  const isTree = report.type === "directory" && !isPerUser;
  const listsOf = (value: string, replace: string) => changeOf(replace ? [] : levelsOf(`${people.value}`), levelsOf(value));
  const isListed = ({ inherit }: Record<string, string>) => !inherit;

  /** Null if nothing is to change. */
  function requestOf({ people, inherit, recursive, owner, replace, withoutUndo }: Record<string, string>) {
    if (inherit) return { inherit: true, withoutUndo: !!withoutUndo };

    const lists = listsOf(`${people}`, `${replace}`);
    if (!owner && !replace && Object.values(lists).flat().length === 0) return null;
    return { ...lists, owner: owner || undefined, replace: !!replace, recursive: !!recursive, withoutUndo: !!withoutUndo };
  }
  return action({
    title: `Permissions of ${path}`,
    details: (
      <>
        <Explanation volume={volume} path={path} />
        <Facts of={report} />
      </>
    ),
    verb: "Save",
    fields: {
      people: { ...people, shown: isListed },
      inherit: {
        label: "Follow the parent folder again",
        type: "checkbox",
        shown: () => report.follows === false && report.limitedBy !== path,
      },
      recursive: { label: "Also change everything inside", type: "checkbox", value: isTree, shown: (values) => isTree && isListed(values) },
      withoutUndo: withoutUndoField(keepsHistory || !isTree),
      owner: { label: "New owner", below: suggest("user"), optional: true, advanced: true, shown: isListed },
      replace: { label: "Give everything exactly this ACL, also what has its own", type: "checkbox", advanced: true, shown: isListed },
    },
    command: ({ people, inherit, recursive, owner, replace, withoutUndo }) =>
      command("permission set", [path], {
        ...(inherit ? { inherit: true } : { ...optionsOf(listsOf(people, replace)), owner, replace: !!replace, recursive: !!recursive }),
        ...{ yes: !!withoutUndo, volume },
      }),
    async preview(values) {
      const change = requestOf(values);
      return change && previewAccess(url`POST volumes/${volume}/permissions/preview?path=${path}`, change);
    },
    async run(values) {
      const change = requestOf(values);
      return change && <Job volume={volume} begun={await ask(url`PATCH volumes/${volume}/permissions?path=${path}`, change)} />;
    },
  });
}

/** Shows who may use a file or folder. Administrators can change it. */
export async function openPermissions(volume: string, path: string, isPerUser = false) {
  try {
    const report = await ask<Report>(url`GET volumes/${volume}/permissions?path=${path}`);
    if (may("administrator")) {
      const { history } = await ask<Api["VolumeReport"]>(url`GET volumes/${volume}`);
      return begin(edit(volume, report, !!history, isPerUser));
    }
    const columns = { Name: (entry: Report["entries"][0]) => entry.name, Access: (entry: Report["entries"][0]) => words[entry.access] };
    show(
      `Permissions of ${path}`,
      <>
        <Facts of={report} />
        <Table of={{ value: report.entries }} columns={columns} empty="Only the owner has access." />
      </>,
    );
  } catch (error) {
    showFailure(error as Error);
  }
}
