import { useState } from "preact/hooks";
import { type Api, url } from "../api";
import { suggest, useAccounts } from "../domain/Accounts";
import { useResource } from "../polling";
import { plain } from "../text";
import { Field } from "../ui/Field";
import { Failure } from "../ui/parts";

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
  const [user, setUser] = useState("");
  const [text, setText] = useState("");
  const { domain, found } = useAccounts(text);
  const asked = text ? found.find((one) => one.name.toLowerCase() === text.toLowerCase())?.name : user;
  const choices = [["", "Choose a user"], ...users.map(({ name }) => [name, plain(name)]), ["user:65534", "guests"]] as [string, string][];
  return (
    <>
      <Field
        form={{ label: "What may this user do now, and why?", choices, optional: true }}
        value={user}
        change={(name) => {
          setUser(name);
          setText("");
        }}
      />
      {domain && <Field form={{ label: `Or a user of ${domain}`, optional: true, below: suggest("user") }} value={text} change={setText} />}
      {asked && <Answer volume={volume} path={path} user={asked} />}
    </>
  );
}
