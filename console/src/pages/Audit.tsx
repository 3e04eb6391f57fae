import { Download } from "lucide";
import { useState } from "preact/hooks";
import { type Api, send, url } from "../api";
import { save } from "../files/transfers";
import { link, parameter } from "../place";
import { refresh, useResource } from "../polling";
import { command, when } from "../text";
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

export function Audit() {
  const asked = { path: parameter("path"), user: parameter("user"), did: parameter("did") };
  const query = url`path=${asked.path}&user=${asked.user}&did=${asked.did}&before=${parameter("before")}`;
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

function Search({ asked }: { asked: { path: string; user: string; did: string } }) {
  const [draft, setDraft] = useState(asked);
  function submit(event: Event) {
    event.preventDefault();
    location.assign(link("audit", draft));
    refresh();
  }
  return (
    <form class="card" onSubmit={submit}>
      <div class="filters">
        <Field form={{ label: "Path", optional: true }} value={draft.path} change={(path) => setDraft({ ...draft, path })} />
        <Field form={{ label: "User", optional: true }} value={draft.user} change={(user) => setDraft({ ...draft, user })} />
        <Field
          form={{ label: "Action", choices: [["", "any"], ...verbs.map((verb): [string, string] => [verb, labelOf(verb)])] }}
          value={draft.did}
          change={(did) => setDraft({ ...draft, did })}
        />
        <button type="submit" class="first">
          Search
        </button>
      </div>
      <Copyable text={command("audit", [], draft)} />
    </form>
  );
}
