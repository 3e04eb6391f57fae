import { useState } from "preact/hooks";
import { may } from "../api";
import type { PageProps } from "../place";
import { command, moment } from "../text";
import { Badge, Card, Copyable, Tabs } from "../ui/parts";
import { Table } from "../ui/Table";
import { ClusterSettings } from "./ClusterSettings";

export function Settings({ cluster }: PageProps) {
  const [colours, setColours] = useState(localStorage.getItem("colours") || "system");
  function choose(choice: string) {
    document.documentElement.style.colorScheme = choice === "system" ? "" : choice;
    localStorage.setItem("colours", document.documentElement.style.colorScheme);
    setColours(choice);
  }
  const all = cluster.gateways.flatMap((gateway) => gateway.status.certificates);
  const certificates = [...new Map(all.map((one) => [`${one.role} ${one.name}`, one])).values()];
  return (
    <>
      {may("administrator") && <ClusterSettings />}
      <Card title="Certificates">
        <div>
          <small>
            The SHA-256 of this console's public key. Compare it when a browser warns. --https-cert sets a certificate of your own.
          </small>
          <Copyable text={cluster.gateways[0]?.fingerprint ?? ""} />
        </div>
        <Table
          of={{ value: certificates }}
          empty="No certificate needs your care."
          columns={{
            Of: (one) => `${one.role} ${one.name}`,
            "Valid until": (one) => moment(one.expires),
            State: ({ state }) => <Badge tone={state === "valid" ? "good" : "bad"} text={state} />,
          }}
        />
        {certificates.some((one) => one.role !== "console") && (
          <div>
            <small>Renew those of gateways and nodes where you keep the authority's key:</small>
            <Copyable text={command("cluster renew", [], { out: "DIR" })} />
          </div>
        )}
      </Card>
      <Card title="This browser" tools={<Tabs label="Colours" of={["system", "light", "dark"]} chosen={colours} choose={choose} />}>
        <p>
          Everything here uses the <a href="api/v1/openapi.json">API</a>, and so can your scripts. <a href="licenses.txt">Licences</a>.
        </p>
      </Card>
    </>
  );
}
