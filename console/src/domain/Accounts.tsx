import { useEffect, useState } from "preact/hooks";
import { type Api, ask, url } from "../api";
import { usePolling, useResource } from "../polling";
import { Name } from "../ui/parts";

type Account = Api["DomainAccount"];
export const kindOf = ({ isGroup }: { isGroup: boolean }) => (isGroup ? ("group" as const) : ("user" as const));

const pauseMilliseconds = 250;
const suggestionsMax = 6;

/** The accounts whose names begin so, once the typing pauses. `domain` is null unless the cluster is in Active Directory. */
export function useAccounts(text: string) {
  const report = useResource<Api["DomainReport"]>("domain", 0).value;
  const domain = report?.state === "joined" ? report.shortName : null;
  const [settled, setSettled] = useState("");
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text.trim()), pauseMilliseconds);
    return () => clearTimeout(timer);
  }, [text]);
  const find = domain ? settled : "";
  const { value = [], error } = usePolling<Account[]>(find, 0, async (signal) =>
    find ? ask(url`GET domain/accounts?find=${find}`, undefined, signal) : [],
  );
  return { domain, found: value, error };
}

function Suggestions({ text, kind, choose }: { text: string; kind?: string; choose: (name: string) => void }) {
  const { found, error } = useAccounts(text.startsWith("/") ? "" : text);
  const shown = found.filter((one) => one.name !== text && (!kind || kindOf(one) === kind)).slice(0, suggestionsMax);
  if (error) return <small>The domain cannot be searched now.</small>;
  return shown.length === 0 ? null : (
    <div class="suggestions">
      {shown.map((one) => (
        <button type="button" key={one.id} onClick={() => choose(one.name)}>
          <Name of={one.name} /> {!kind && <small>{kindOf(one)}</small>}
        </button>
      ))}
    </div>
  );
}

/** For `below` of a field that takes a name: offers the matching accounts of the domain. */
export const suggest = (kind?: "user") => (text: string, choose: (name: string) => void) => (
  <Suggestions text={text} kind={kind} choose={choose} />
);
