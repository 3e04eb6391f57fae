import { useState } from "preact/hooks";
import { type Api, ask, url } from "../api";
import { useResource } from "../polling";
import { age, command } from "../text";
import { Do } from "../ui/Dialog";
import { Field } from "../ui/Field";
import { action } from "../ui/Form";
import { Card, Person } from "../ui/parts";
import { Table } from "../ui/Table";

type Client = Api["ClientReport"];

export const clientColumns = {
  Who: (client: Client) => <Person name={client.user} />,
  From: (client: Client) => client.from,
  By: (client: Client) => client.protocol,
  Open: (client: Client) => client.opens,
  For: (client: Client) => age(client.since),
};

const end = (list: string, verb: string, id: string, what: string, intro: string) => (
  <Do
    needs="operator"
    label={verb}
    action={action({
      title: `${verb} ${what}`,
      intro,
      verb,
      grave: true,
      command: () => command(`${list} ${verb.toLowerCase()}`, [id]),
      run: () => ask(url`DELETE ${list}/${id}`),
    })}
  />
);

const loss = "What the client has not saved may be lost.";

export function Clients() {
  const [find, setFind] = useState("");
  return (
    <>
      <Field form={{ label: "Find a person, an address or a file", type: "search", optional: true }} value={find} change={setFind} />
      <Card title="Connected">
        <Table
          of={useResource<Api["GatheredClientReport"]>("clients")}
          keyOf={(client) => client.id}
          arrange={(all) => all.filter((client) => `${client.user} ${client.from}`.toLowerCase().includes(find.toLowerCase()))}
          empty={find ? "No client matches." : "Nobody is connected."}
          columns={{ ...clientColumns, Protection: (client: Client) => client.protection }}
          actions={({ id, user, protocol }) =>
            protocol.startsWith("SMB") &&
            end("clients", "Disconnect", id, user, `${loss} It can log on again, unless you disable the person.`)
          }
        />
      </Card>
      <Card title="Open files">
        <Table
          of={useResource<Api["GatheredOpenReport"]>(url`opens?find=${find}`)}
          keyOf={(open) => open.id}
          empty={find ? "No open file matches." : "No file is open over SMB. NFS does not tell."}
          columns={{
            File: (open) => open.volume + open.path,
            Who: (open) => open.user,
            From: (open) => (open.isAway ? "away" : open.from),
            For: (open) => (open.writes ? "writing" : "reading"),
          }}
          actions={(open) => end("opens", "Close", open.id, open.path, loss)}
        />
      </Card>
      <Card title="Locks">
        <Table
          of={useResource<Api["GatheredLockReport"]>(url`locks?find=${find}`)}
          empty={find ? "No lock matches." : "Nothing is locked."}
          columns={{
            File: (lock) => lock.volume + lock.path,
            Who: (lock) => `${lock.user} ${lock.from}`,
            By: (lock) => lock.protocol,
            Bytes: (lock) => `${lock.range}, ${lock.exclusive ? "exclusive" : "shared"}`,
          }}
          actions={({ holder, protocol, from, path }) =>
            protocol === "NFS"
              ? end("locks", "Release", holder, `all locks of ${from}`, "The host is not told. Do this only if it is dead.")
              : end("locks", "Release", holder, `the locks on ${path}`, `The file is closed for this client. ${loss}`)
          }
        />
      </Card>
    </>
  );
}
