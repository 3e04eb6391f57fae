import { Plus } from "lucide";
import { type Api, ask, url } from "../api";
import { useResource } from "../polling";
import { command, count, plain } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";

type Address = Api["AddressReport"];

const add = (volumes: string[]) =>
  action({
    title: "Add address",
    intro: "Clients mount this address. It moves to the machine that serves their volume.",
    verb: "Add",
    fields: {
      address: { label: "IP address", hint: "An unused address in the network of the machines, such as 10.0.0.50." },
      volume: { label: "For", choices: [["", "The cluster"], ...volumes.map((name): [string, string] => [name, `Volume ${name} alone`])] },
    },
    // The option is needed for the default volume too.
    command: ({ address, volume }) => command("address add", volume ? [address, "--volume", volume] : [address]),
    run: ({ address, volume }) => ask("POST addresses", { address, volume: volume || null }),
  });

const remove = ({ address, connections }: Address) =>
  action({
    title: `Remove address ${address}`,
    intro: `Clients that have mounted it lose their server. It has ${count(connections, "connection")} now.`,
    verb: "Remove",
    grave: true,
    command: () => command("address remove", [address]),
    run: () => ask(url`DELETE addresses/${address}?confirmed=true`),
  });

export function Addresses({ volumes }: { volumes: string[] }) {
  const answer = useResource<{ items: Address[]; silent: string[] }>("addresses");
  const problems = answer.value?.items.flatMap(({ address, gateways }) =>
    gateways.flatMap(({ name, problem }) => (problem ? `${name} cannot hold ${address}: ${problem}.` : [])),
  );
  return (
    <Card title="Addresses for clients" tools={<Do needs="administrator" label="Add address" icon={Plus} action={add(volumes)} />}>
      <Table
        of={answer}
        keyOf={(one) => one.address}
        empty="No address yet. With one, clients follow a failover without mounting again."
        columns={{
          Address: (one) => one.address,
          Volumes: (one) => one.volumes.join(", ") || "none",
          "Now at": (one) => one.gateway ?? "no gateway",
          Connections: (one) => `${one.connections}`,
        }}
        actions={(one) => !one.isOption && <Do needs="administrator" label="Remove" action={remove(one)} />}
      />
      {problems?.map((problem) => (
        <p class="note warning">{plain(problem)}</p>
      ))}
    </Card>
  );
}
