import { Download } from "lucide";
import { useState } from "preact/hooks";
import { type Api, send } from "../api";
import { suggest } from "../domain/Accounts";
import { save } from "../files/downloads";
import { link, parameter } from "../place";
import { refresh, useResource } from "../polling";
import { command, utc, when } from "../text";
import { showFailure } from "../ui/Dialog";
import { Field } from "../ui/Field";
import { Badge, Card, Copyable, Icon } from "../ui/parts";
import { Table } from "../ui/Table";

const verbs = ["create", "remove", "rename", "link", "write", "truncate", "permit", "read", "restore", "logon", "administer", "lose"];
const labels: Record<string, string> = { permit: "set permissions", administer: "admin change", lose: "records lost" };
const labelOf = (verb: string) => labels[verb] ?? verb;
const pageRecords = 100;

async function saveCsv(query: string) {
  const address = URL.createObjectURL(await (await send(`GET audit.csv?${query}&limit=10000`)).blob());
  save(address, "audit.csv");
  URL.revokeObjectURL(address);
}

type Asked = Record<"find" | "path" | "user" | "did" | "from" | "to", string>;

/** The beginning of a day, or of a later one, in the browser's time zone. Empty without a valid date. */
function beginningOf(day: string, later = 0) {
  const time = new Date(`${day}T00:00`);
  return Number.isNaN(time.setDate(time.getDate() + later)) ? "" : utc(time.getTime());
}

/** As the API and the command take a search. */
const searchOf = ({ from, to, ...others }: Asked) => ({ ...others, since: beginningOf(from), before: beginningOf(to, 1) });

export function Audit() {
  const asked = Object.fromEntries(["find", "path", "user", "did", "from", "to"].map((name) => [name, parameter(name)])) as Asked;
  const search = searchOf(asked);
  // An older gateway refuses a parameter that it does not know, even an empty one.
  const given = Object.entries({ ...search, before: parameter("before") || search.before }).filter(([, value]) => value);
  const query = `${new URLSearchParams(given)}`;
  const records = useResource<Api["GatheredAuditRecord"]>(`audit?${query}&limit=${pageRecords}`, 0);
  const last = records.value?.items[pageRecords - 1];
  return (
    <>
      <Search key={query} asked={asked} />
      <Card
        title="Audit trail"
        tools={
          <button type="button" onClick={() => saveCsv(query).catch(showFailure)}>
            <Icon of={Download} />
            CSV
          </button>
        }
      >
        <Table
          of={records}
          empty="No matching records."
          columns={{
            Time: (record) => <time>{when(record.time)}</time>,
            User: (record) => record.user,
            Client: (record) => `${record.from} ${record.by}`,
            Action: (record) => labelOf(record.did),
            Object: ({ volume, path, to, detail }) => [path && volume + path, to && `→ ${to}`, detail].filter(Boolean).join(" "),
            Result: ({ result }) => <Badge tone={result === "ok" ? "good" : "bad"} text={result} />,
          }}
        />
        {last && (
          <a class="button" href={link("audit", { ...asked, before: last.time })}>
            Older records
          </a>
        )}
      </Card>
    </>
  );
}

function Search({ asked }: { asked: Asked }) {
  const [draft, setDraft] = useState(asked);
  function submit(event: Event) {
    event.preventDefault();
    location.assign(link("audit", draft));
    refresh();
  }
  return (
    <form class="card" onSubmit={submit}>
      <div class="filters">
        <Field form={{ label: "Name contains", optional: true }} value={draft.find} change={(find) => setDraft({ ...draft, find })} />
        <Field form={{ label: "Path", optional: true }} value={draft.path} change={(path) => setDraft({ ...draft, path })} />
        <Field
          form={{ label: "User", below: suggest("user"), optional: true }}
          value={draft.user}
          change={(user) => setDraft({ ...draft, user })}
        />
        <Field
          form={{ label: "Action", choices: [["", "any"], ...verbs.map((verb): [string, string] => [verb, labelOf(verb)])] }}
          value={draft.did}
          change={(did) => setDraft({ ...draft, did })}
        />
        <Field form={{ label: "From", type: "date", optional: true }} value={draft.from} change={(from) => setDraft({ ...draft, from })} />
        <Field form={{ label: "To", type: "date", optional: true }} value={draft.to} change={(to) => setDraft({ ...draft, to })} />
        <button type="submit" class="first">
          Search
        </button>
      </div>
      <Copyable text={command("audit", [], searchOf(draft))} />
    </form>
  );
}
