import { Plus } from "lucide";
import { type Api, ask, may, url } from "../api";
import type { PageProps } from "../place";
import { useResource } from "../polling";
import { command, count, plain, when } from "../text";
import { Advice } from "../ui/Advice";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge, Card, Copyable, Failure } from "../ui/parts";
import { Table } from "../ui/Table";
import { Addresses } from "./Addresses";

type Machine = Api["MachineReport"];

export const invite = (isFirst: boolean) =>
  action({
    title: "Add a machine",
    intro: isFirst
      ? "This machine becomes the first of a cluster. Its gateway restarts once, and clients pause for a few seconds."
      : "Creates a token with which other machines join this cluster.",
    verb: "Create token",
    fields: { machines: { label: "Number of machines", type: "number", value: isFirst ? 2 : 1, hint: "How many may use the token." } },
    command: ({ machines }) => command("invite", [], { machines }),
    async run({ machines }) {
      const invitation = await ask<Api["Invitation"]>("POST invitations", { machines: Number(machines) });
      return (
        <>
          <p>
            Install Nasgate on each new machine, and run this there before {when(invitation.expires)}. Add --witness on a small machine that
            should only vote.
          </p>
          <Copyable text={invitation.command} />
          <p class="note warning">Anyone who has this token can join the cluster and read all files. It will not be shown again.</p>
        </>
      );
    },
  });

const cancel = action({
  title: "Cancel all invitations",
  intro: "Their tokens no longer work. Machines that have joined stay.",
  verb: "Cancel invitations",
  command: () => command("invite", [], { cancel: true }),
  run: () => ask("DELETE invitations"),
});

const maintain = ({ name, isInMaintenance }: Machine) =>
  action({
    title: `${isInMaintenance ? "End" : "Begin"} maintenance of ${name}`,
    intro: isInMaintenance
      ? "The machine may serve volumes again."
      : "Its volumes and the lead of etcd move to other machines. Switch it off when the list shows that they have.",
    verb: isInMaintenance ? "End" : "Begin",
    command: () => command("machine maintenance", [name, isInMaintenance ? "off" : "on"]),
    run: () => ask(url`PUT machines/${name}/maintenance`, { on: !isInMaintenance }),
  });

function Plan({ name }: { name: string }) {
  const { value, error } = useResource<Api["RemovalPlan"]>(url`machines/${name}/removal`, 0);
  if (error) return <Failure error={error} />;
  if (!value) return <p aria-busy="true">Checking…</p>;
  return <p class="note calm">{plain([...value.moves, `Afterwards, ${value.afterwards}`].join(" "))}</p>;
}

export const remove = (machine: string) =>
  action({
    title: `Remove machine ${machine}`,
    intro: "Its volumes and copies move to other machines, and its certificates are revoked. This cannot be undone.",
    details: <Plan name={machine} />,
    verb: "Remove",
    grave: true,
    fields: { name: { label: "Confirm name", hint: `Type ${machine} to confirm.` } },
    command: () => command("machine remove", [machine]),
    async run({ name }) {
      if (name !== machine) throw new Error(`type ${machine} to confirm`);
      await ask(url`DELETE machines/${machine}`);
    },
  });

function State({ of: { isUp, state, isInMaintenance } }: { of: Machine }) {
  const remark = state !== "member" ? state : isInMaintenance && "maintenance";
  return (
    <span>
      <Badge tone={isUp ? "good" : "bad"} text={isUp ? "up" : "offline"} /> {remark && <Badge tone="warning" text={remark} />}
    </span>
  );
}

function copiesOf({ copies }: Machine) {
  const states = copies.map(({ state }) => (state === "caughtUp" ? "caught up" : state));
  return [...new Set(states)].map((state) => `${states.filter((other) => other === state).length} ${state}`).join(", ") || "none";
}

function Invitations() {
  const open = useResource<Api["InvitationList"]>("invitations", 5).value?.invitations ?? [];
  return open.length === 0 ? null : (
    <Card title="Open invitations" tools={<Do needs="administrator" label="Cancel all" action={cancel} />}>
      <Table
        of={{ value: open }}
        empty=""
        columns={{ Expires: (one) => when(one.expires), Joined: (one) => `${one.joined} of ${count(one.machines, "machine")}` }}
      />
    </Card>
  );
}

export function Machines({ cluster }: PageProps) {
  const { value: list, error } = useResource<Api["MachineList"]>("machines", 2);
  const machines = list?.machines ?? [];
  const add = machines.length > 0 && <Do needs="administrator" label="Add a machine" icon={Plus} action={invite(!list?.isJoined)} />;
  return (
    <>
      <Card title="Machines of the cluster" tools={add}>
        {list && (
          <p class={`note ${list.tolerates > 0 ? "good" : machines.length > 1 ? "warning" : "calm"}`}>
            {plain(list.summary)}
            <Advice mention={list.summary} />
          </p>
        )}
        {(!list || machines.length > 0) && (
          <Table
            of={{ value: list?.machines, error }}
            keyOf={(machine) => machine.name}
            empty=""
            columns={{
              Machine: (machine) => (machine.role === "witness" ? `${machine.name} (witness)` : machine.name),
              State: (machine) => <State of={machine} />,
              Address: (machine) => machine.address,
              etcd: (machine) => machine.etcd,
              Serving: (machine) => machine.serves.join(", ") || "none",
              Copies: copiesOf,
            }}
            actions={(machine) =>
              machines.length > 1 && (
                <>
                  {machine.state === "member" && (
                    <Do
                      needs="administrator"
                      label={machine.isInMaintenance ? "End maintenance" : "Maintenance"}
                      action={maintain(machine)}
                    />
                  )}
                  {machine.state !== "leaving" && <Do needs="administrator" label="Remove" action={remove(machine.name)} />}
                </>
              )
            }
          />
        )}
        {machines.map(({ problem }) => problem && !list?.summary.includes(problem) && <p class="note warning">{plain(problem)}</p>)}
        {machines.map(({ name, state, waits }) => waits && <p>{plain(`${name} is ${state}: ${waits}.`)}</p>)}
      </Card>
      {may("administrator") && list?.isJoined && <Invitations />}
      <Addresses volumes={cluster.volumes.map((volume) => volume.name)} />
    </>
  );
}
