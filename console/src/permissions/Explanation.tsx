import { useState } from "preact/hooks";
import { type Api, url } from "../api";
import { useAccounts } from "../domain/Accounts";
import { useResource } from "../polling";
import { plain } from "../text";
import { Failure, Name } from "../ui/parts";
import { matchesMax, matching, SearchBox } from "../ui/Roster";

const verbs = { write: "may read and write", read: "may only read", none: "has no access" };

function Answer({ volume, path, user }: { volume: string; path: string; user: string }) {
  const { value, error } = useResource<Api["AccessReport"]>(url`volumes/${volume}/access?path=${path}&user=${user}`, 0);
  if (!value) return <Failure error={error} />;

  return (
    <div role="status">
      <p>{plain(`${value.user} ${verbs[value.access]}: ${value.reason}.`)}</p>
      {value.shares
        .filter((share) => share.access !== value.access)
        .map((share) => (
          <p>{plain(`In the share ${share.name}, ${value.user} ${verbs[share.access]}: ${share.reason}.`)}</p>
        ))}
    </div>
  );
}

/** What one user may do with a path as it is saved, and why. */
export function Explanation({ volume, path }: { volume: string; path: string }) {
  const users = useResource<Api["UserReport"][]>("users", 0).value ?? [];
  const [text, setText] = useState("");
  const ofDomain = useAccounts(text).found.filter((one) => !one.isGroup);
  const guests = { name: "guests" };
  const matches = text.trim() ? [...new Set([...matching([...users, guests, ...ofDomain], text), ...ofDomain])] : [];
  const asked = matches.find(({ name }) => name.toLowerCase() === text.trim().toLowerCase());
  const others = matches.filter((one) => one !== asked).slice(0, matchesMax);
  return (
    <fieldset class="choices">
      <legend>What may this user do now, and why?</legend>
      <SearchBox label="User to explain" placeholder='A user, or "guests"' text={text} change={setText} />
      {others.length > 0 && (
        <div class="suggestions">
          {others.map(({ name }) => (
            <button type="button" onClick={() => setText(name)}>
              <Name of={name} />
            </button>
          ))}
        </div>
      )}
      {text.trim() && matches.length === 0 && <small>No name matches.</small>}
      {asked && <Answer volume={volume} path={path} user={asked === guests ? "user:65534" : asked.name} />}
    </fieldset>
  );
}
