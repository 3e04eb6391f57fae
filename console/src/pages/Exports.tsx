import { Plus } from "lucide";
import { type Api, ask, url } from "../api";
import { useResource } from "../polling";
import { command } from "../text";
import { Do } from "../ui/Dialog";
import { Field } from "../ui/Field";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";
import { changed, named, review } from "./SharingChange";

type Export = Api["ExportOptions"];
type Change = Api["SharingChangeExportOptions"];
type Client = Api["ExportClientOptions"];

const nobody = 65534;

export const placeFields = (cluster: Api["Overview"], old?: { volume: string; directory: string }) => ({
  volume: { label: "Volume", value: old?.volume, choices: cluster.volumes.map((volume) => volume.name) },
  directory: { label: "Folder", value: old?.directory, optional: true, hint: "An existing folder. Leave empty for the whole volume." },
});

const format = (client: Client) =>
  [
    client.match,
    client.readOnly && "ro",
    // Spelled out, so that editing an export does not squash the clients that it has.
    client.squash === "none" ? "no_root_squash" : `${client.squash}_squash`,
    client.privilegedPortsOnly && "secure",
    client.anonymousUserId !== nobody && `anonuid=${client.anonymousUserId}`,
    client.anonymousGroupId !== nobody && `anongid=${client.anonymousGroupId}`,
  ]
    .filter(Boolean)
    .join(",");

function describe({ match, readOnly, squash, privilegedPortsOnly, anonymousUserId: uid, anonymousGroupId: gid }: Client) {
  const guest = uid === nobody && gid === nobody ? "a guest" : `uid ${uid} and gid ${gid}`;
  const root = { none: "root is trusted", root: `root is ${guest}`, all: `everyone is ${guest}` }[squash];
  return { match, words: [readOnly && "read-only", root, privilegedPortsOnly && "privileged ports only"].filter(Boolean).join(", ") };
}

/** Neighbours with the same options share their description. The order stays, because the first match applies. */
const describeAll = (clients: Client[]) =>
  clients
    .map(describe)
    .map(({ match, words }, at, all) => (all[at + 1]?.words === words ? match : `${match} (${words})`))
    .join(", ");

/** The gateway parses each line, as it does for the command. */
const linesOf = (text: string) =>
  text
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean);

/** Gives each client that does not say how root is treated the form's choice. The gateway's default would trust root. */
function withSquash(clients: string, trustsRoot: string) {
  const option = trustsRoot ? "no_root_squash" : "root_squash";
  // A line can have several clients. The form of /etc/exports, with parentheses, has its own defaults.
  const words = linesOf(clients).flatMap((line) =>
    line
      .replace(/\s*([,)])/g, "$1")
      .replace(/([,(])\s*/g, "$1")
      .split(/\s+/),
  );
  return words.map((word) => (/\(|,(no_root|root|all)_squash\b/.test(word) ? word : `${word},${option}`)).join("\n");
}

const flavors = {
  sys: "Trust the user ids that clients send (sys)",
  krb5: "Kerberos (krb5)",
  krb5i: "Kerberos, signed (krb5i)",
  krb5p: "Kerberos, encrypted (krb5p)",
};
const tlsModes = { offered: "Offered", required: "Required", certificate: "Required, with a client certificate" };

function Flavors({ value, change }: { value: string; change: (value: string) => void }) {
  const has = (flavor: string) => value.split(",").includes(flavor);
  const set = (flavor: string, on: string) =>
    change(
      Object.keys(flavors)
        .filter((one) => (one === flavor ? on : has(one)))
        .join(),
    );
  return (
    <fieldset class="choices">
      <legend>Security</legend>
      {Object.entries(flavors).map(([flavor, label]) => (
        <Field form={{ label, type: "checkbox" }} value={has(flavor) ? "on" : ""} change={(on) => set(flavor, on)} />
      ))}
    </fieldset>
  );
}

type Values = Record<"volume" | "directory" | "clients" | "security" | "tls", string>;
const usual = { security: "sys", tls: "offered" };

const valuesOf = ({ volume, directory, clients, security, tls }: Export): Values => ({
  volume,
  directory,
  clients: clients.map(format).join("\n"),
  security: security?.join() ?? usual.security,
  tls: tls ?? usual.tls,
});

const bodyOf = ({ clients, security, ...place }: Partial<Values>) => ({
  security: security?.split(",").filter(Boolean),
  ...place,
  clients: clients === undefined ? undefined : linesOf(clients).map((match) => ({ match })),
});

function setCommand(path: string, { clients, ...others }: Partial<Values>) {
  const client = linesOf(clients ?? "");
  return command("export set", [path], { client, "no-clients": clients !== undefined && !client.length }) + named(others);
}

const set = (cluster: Api["Overview"], old?: Export) =>
  action({
    title: old ? `Edit export ${old.path}` : "Add export",
    intro: old && "If you change the volume or folder, clients must remount.",
    verb: "Save",
    fields: {
      path: { label: "Export path", value: old?.path ?? "/", fixed: !!old },
      ...placeFields(cluster, old),
      clients: {
        label: "Allowed clients",
        type: "lines",
        value: old && valuesOf(old).clients,
        optional: true,
        hint: "One per line, such as 10.0.0.0/24,ro. Options: ro, root_squash, no_root_squash, all_squash, secure, anonuid=N, anongid=N.",
      },
      trustsRoot: { label: "Trust root on clients without a squash option; otherwise it is a guest", type: "checkbox" },
      security: {
        label: "Security",
        value: (old ? valuesOf(old) : usual).security,
        editor: (value, change) => <Flavors value={value} change={change} />,
      },
      tls: { label: "TLS", value: old?.tls, choices: Object.entries(tlsModes) },
    },
    command({ path, trustsRoot, clients: typed, ...place }) {
      const clients = withSquash(typed, trustsRoot);
      return old
        ? setCommand(path, changed({ ...place, clients }, valuesOf(old)))
        : command("export add", [path], { ...changed(place, usual), client: linesOf(clients) });
    },
    async run({ path, trustsRoot, ...typed }) {
      const values = { ...typed, clients: withSquash(typed.clients, trustsRoot) };
      return review(
        old
          ? await ask<Change>(url`PATCH exports?path=${path}`, bodyOf(changed(values, valuesOf(old))))
          : await ask<Change>("POST exports", { path, ...bodyOf(changed(values, usual)) }),
      );
    },
  });

const remove = ({ path }: Export) =>
  action({
    title: `Remove export ${path}`,
    intro: "Clients that have mounted it lose access. No files are deleted.",
    verb: "Remove",
    grave: true,
    command: () => command("export remove", [path]),
    run: () => ask(url`DELETE exports?path=${path}`),
  });

export function Exports({ cluster }: { cluster: Api["Overview"] }) {
  const all = useResource<Export[]>("exports", 10);
  return (
    <Card title="NFS exports" tools={<Do needs="administrator" label="Add export" icon={Plus} action={set(cluster)} />}>
      <Table
        of={all}
        keyOf={(one) => one.path}
        empty="No exports."
        columns={{
          Path: (one) => one.path,
          Folder: (one) => `${one.volume}/${one.directory}`,
          Clients: (one) => describeAll(one.clients) || "none",
          Security: (one) => valuesOf(one).security + (valuesOf(one).tls === usual.tls ? "" : ` · TLS ${one.tls}`),
        }}
        actions={(one) => (
          <>
            <Do needs="administrator" label="Edit" action={set(cluster, one)} />
            <Do needs="administrator" label="Remove" action={remove(one)} />
          </>
        )}
      />
    </Card>
  );
}
