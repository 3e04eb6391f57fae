import { type Api, ask, url } from "../api";
import { command, number, plain } from "../text";
import { action } from "../ui/Form";
import { Job } from "./Job";

const Losses = ({ of: { wider, widerCount, isComplete, warnings } }: { of: Api["UnenforcedShare"] }) => (
  <div class={`note ${widerCount + warnings.length > 0 || !isComplete ? "warning" : "calm"}`}>
    <p>{widerCount > 0 ? "These give more than the ACL now:" : "Nothing was found that gives more than the ACL."}</p>
    <ul class="changes">
      {wider.map(({ path, who }) => (
        <li>{plain(`${path}, to ${who}`)}</li>
      ))}
      {widerCount > wider.length && <li>and {number(widerCount - wider.length)} more</li>}
    </ul>
    {!isComplete && <p>The folder is too large to search to its end, so there may be more.</p>}
    {warnings.map((warning) => (
      <p>{plain(`Note: ${warning}.`)}</p>
    ))}
  </div>
);

/** The form that makes the ACL of a share a limit. It says first who loses access. */
export async function enforce(volume: string, share: string) {
  const { items } = await ask<Api["UnenforcedShares"]>(url`GET volumes/${volume}/unenforced?name=${share}`);
  return action({
    title: `Enforce the ACL of ${share}`,
    intro: "Nobody then gets more in the share than its ACL gives.",
    details: items.map((one) => <Losses of={one} />),
    verb: "Enforce",
    grave: true,
    command: () => command("share enforce", [share]),
    run: async () => <Job volume={volume} begun={await ask(url`POST volumes/${volume}/shares/${share}/enforce`)} />,
  });
}
