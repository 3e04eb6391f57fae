import { type Api, ask } from "../api";
import { number, plain } from "../text";
import { Name } from "../ui/parts";

type Preview = Api["AccessPreview"];

const outcome = ({ from, to }: Preview["shifts"][0]) =>
  to === "none"
    ? "will lose access"
    : to === "write"
      ? "will be able to read and write"
      : from === "write"
        ? "will no longer be able to write"
        : "will be able to read";

/** What a change would do beyond what was chosen. Null if there is nothing to confirm. */
export async function previewAccess(operation: string, request: object) {
  const { needsConsent, shares, shifts, ownLists, ownListCount, isComplete } = await ask<Preview>(operation, request);
  return needsConsent ? (
    <div class="note warning" role="alert">
      {shares.map((share) => (
        <p>This replaces the ACL of the share {plain(share)}.</p>
      ))}
      {shifts.map((shift) => (
        <p>{plain(`${shift.name} ${outcome(shift)}.`)}</p>
      ))}
      {ownListCount > 0 && (
        <>
          <p>These lose their own ACL, and open to all who are in the new one:</p>
          <ul class="changes">
            {ownLists.map((path) => (
              <li>
                <Name of={path} />
              </li>
            ))}
            {ownListCount > ownLists.length && <li>and {number(ownListCount - ownLists.length)} more</li>}
          </ul>
        </>
      )}
      {!isComplete && <p>The folder is too large to search to its end, so there may be more such files.</p>}
    </div>
  ) : null;
}
