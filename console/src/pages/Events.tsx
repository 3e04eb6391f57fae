import { type Api, ask } from "../api";
import type { PageProps } from "../place";
import { useResource } from "../polling";
import { age, command, plain, when } from "../text";
import { Advice } from "../ui/Advice";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge, Card, Name } from "../ui/parts";
import { Table } from "../ui/Table";

const tones = { notice: "calm", warning: "warning", critical: "bad" } as const;

/** The subject of an alert about a volume begins with its name, or with that of a backup and then its name. */
export const volumeOf = ({ rule, subject }: Api["Alert"]) => subject.split("/")[/^Backup/.test(rule) ? 1 : 0];

const silence = ({ id, summary }: Api["Alert"]) =>
  action({
    title: "Silence alert",
    intro: `${summary}. No email or webhook notifications are sent for this alert while it is silenced.`,
    verb: "Silence",
    fields: { hours: { label: "Hours", value: 8, hint: "A number of hours, or a duration such as 2d. 0 removes the silence." } },
    command: (options) => command("alert silence", [id], options),
    run: ({ hours }) => ask("POST alerts/silence", { id, hours }),
  });

export const EventTable = ({ limit }: { limit: number }) => (
  <Table
    of={useResource<Api["GatheredGatewayEvent"]>(`events?limit=${limit}`, 5)}
    empty="No events yet."
    columns={{
      Time: (event) => <time>{when(event.time)}</time>,
      Event: ({ severity, text }) => (
        <span>
          {severity !== "notice" && <Badge tone={tones[severity]} text={severity} />} <Name of={text} />
          <Advice mention={text} />
        </span>
      ),
    }}
  />
);

export const Events = ({ cluster }: PageProps) => (
  <>
    <Card title="Alerts">
      <Table
        of={{ value: cluster.alerts }}
        keyOf={(alert) => alert.id}
        empty="No active alerts."
        columns={{
          Alert: (alert) => (
            <div>
              <Name of={alert.summary} />
              <br />
              <small>{plain(alert.advice)}</small>
              <Advice text={alert.advice} volume={volumeOf(alert)} />
            </div>
          ),
          Severity: ({ severity }) => <Badge tone={tones[severity]} text={severity} />,
          Duration: (alert) => age(alert.since),
          State: (alert) => (alert.silencedUntil ? `silenced until ${when(alert.silencedUntil)}` : alert.isFiring ? "firing" : "pending"),
        }}
        actions={(alert) => <Do needs="operator" label="Silence" action={silence(alert)} />}
      />
    </Card>
    <Card title="Event log">
      <EventTable limit={200} />
    </Card>
  </>
);
