import { useState } from "preact/hooks";
import { type Api, ask, may } from "../api";
import { save } from "../files/downloads";
import type { PageProps } from "../place";
import { command, moment } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Badge, Card, Copyable, Tabs } from "../ui/parts";
import { Table } from "../ui/Table";
import { ClusterSettings } from "./ClusterSettings";

const getCertificate = action({
  title: "Download the certificate",
  intro:
    "Import it as a trusted authority on each computer, and browsers stop warning about this console. " +
    "It is valid only for .local names and private addresses.",
  verb: "Download",
  command: () => `${command("certificate")} >nasgate.crt`,
  async run() {
    const { pem } = await ask<Api["TrustedCertificate"]>("GET certificate");
    save(`data:application/octet-stream,${encodeURIComponent(pem)}`, "nasgate.crt");
  },
});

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
      <Card title="Certificates" tools={<Do needs="viewer" label="Download" action={getCertificate} />}>
        <div>
          <small>
            SHA-256 fingerprint of this console's public key. Compare it if your browser shows a certificate warning. Download and import
            the certificate to end the warnings. To use your own certificate, set --https-cert.
          </small>
          <Copyable text={cluster.gateways[0]?.fingerprint ?? ""} />
        </div>
        <Table
          of={{ value: certificates }}
          empty="No certificates to manage."
          columns={{
            Certificate: (one) => `${one.role} ${one.name}`,
            Expires: (one) => moment(one.expires),
            State: ({ state }) => <Badge tone={state === "valid" ? "good" : "bad"} text={state} />,
          }}
        />
        {certificates.some((one) => one.role !== "console") && (
          <div>
            <small>To renew gateway and node certificates, run this on the machine that has the CA key:</small>
            <Copyable text={command("cluster renew", [], { out: "DIR" })} />
          </div>
        )}
      </Card>
      <Card title="This browser" tools={<Tabs label="Theme" of={["system", "light", "dark"]} chosen={colours} choose={choose} />}>
        <p>
          The console uses the <a href="api/v1/openapi.json">REST API</a>, which is also available to scripts.{" "}
          <a href="licenses.txt">Licences</a>.
        </p>
      </Card>
    </>
  );
}
