import { type Api, ask, url } from "../api";
import type { PageProps } from "../place";
import { command, count, duration, number } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";

const drill = (volume: string, standbys: string[]) =>
  action({
    title: `Failover drill for ${volume}`,
    intro: "A test client writes while the volume fails over. All clients pause for a few seconds, as in a real failure.",
    verb: "Run drill",
    grave: true,
    fields: {
      to: {
        label: "Method",
        choices: [["", "Simulated crash"], ...standbys.map((name): [string, string] => [name, `Planned move to ${name}`])],
      },
    },
    command: ({ to }) => command("drill failover", [], { to, volume }),
    async run(values) {
      const report = await ask<Api["DrillReport"]>(url`POST volumes/${volume}/drill`, values);
      return (
        <p class={`note ${report.contentIsRight ? "good" : "bad"}`}>
          Longest pause: {number(report.longestGapMilliseconds / 1000)} s in {count(report.acknowledged, "write")}.{" "}
          {report.contentIsRight ? "No data was lost." : "An acknowledged write was lost."}
        </p>
      );
    },
  });

const move = (volume: string, to: string) =>
  action({
    title: `Move volume ${volume} to ${to}`,
    verb: "Move",
    command: () => command("volume move", [volume], { to }),
    run: () => ask(url`POST volumes/${volume}/move`, { to }),
  });

export const forget = (name: string) =>
  action({
    title: `Forget gateway ${name}`,
    intro: "Only for a gateway that will not be started again. The cluster may then write what its version cannot read.",
    verb: "Forget",
    grave: true,
    command: () => command("gateway remove", [name]),
    run: () => ask(url`DELETE gateways/${name}`),
  });

export function Gateways({ cluster, volume }: PageProps) {
  const standbys = cluster.gateways.map((gateway) => gateway.name).filter((name) => name !== volume.gateway);
  return (
    <Card title="Gateways" tools={<Do needs="operator" label="Failover drill" action={drill(volume.name, standbys)} />}>
      <Table
        of={{ value: { items: cluster.gateways, silent: cluster.silent } }}
        keyOf={(gateway) => gateway.name}
        empty=""
        columns={{
          Gateway: (gateway) => gateway.name,
          Serving: ({ status }) => status.volumes.flatMap((one) => (one.role === "owner" ? one.name : [])).join(", ") || "none (standby)",
          Uptime: ({ status }) => duration(status.uptimeSeconds),
          Console: (gateway) => gateway.console && <a href={gateway.console}>{gateway.console}</a>,
        }}
        actions={({ name }) => standbys.includes(name) && <Do needs="operator" label="Move here" action={move(volume.name, name)} />}
      />
    </Card>
  );
}
