import { Plus } from "lucide";
import { type Api, ask, url } from "../api";
import { useResource } from "../polling";
import { command } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card } from "../ui/parts";
import { Table } from "../ui/Table";

type Export = Api["ExportOptions"];
type Client = Api["ExportClientOptions"];

const nobody = 65534;

export const placeFields = (cluster: Api["Overview"], old?: { volume: string; directory: string }) => ({
  volume: { label: "Volume", value: old?.volume, choices: cluster.volumes.map((volume) => volume.name) },
  directory: { label: "Folder", value: old?.directory, optional: true, hint: "One that exists. Leave it empty for the whole volume." },
});

const format = (client: Client) =>
  [
    client.match,
    client.readOnly && "ro",
    client.squash !== "none" && `${client.squash}_squash`,
    client.privilegedPortsOnly && "secure",
    client.anonymousUserId !== nobody && `anonuid=${client.anonymousUserId}`,
    client.anonymousGroupId !== nobody && `anongid=${client.anonymousGroupId}`,
  ]
    .filter(Boolean)
    .join(",");

function parse(line: string) {
  const [match, ...options] = line.split(",");
  const client: Partial<Client> = { match };
  for (const option of options) {
    if (option === "ro") client.readOnly = true;
    else if (option === "secure") client.privilegedPortsOnly = true;
    else if (option === "root_squash") client.squash = "root";
    else if (option === "all_squash") client.squash = "all";
    else if (/^anonuid=\d+$/.test(option)) client.anonymousUserId = Number(option.slice(8));
    else if (/^anongid=\d+$/.test(option)) client.anonymousGroupId = Number(option.slice(8));
    else throw new Error(`'${option}' is no option`);
  }
  return client;
}

const linesOf = (text: string) => text.replace(/ *, */g, ",").split(/\s+/).filter(Boolean);

const set = (cluster: Api["Overview"], others: Export[], old?: Export) =>
  action({
    title: old ? `Change the export ${old.path}` : "Add an export",
    intro: "A client of one folder can reach its whole volume. Use another volume for what it must not reach.",
    verb: "Save",
    fields: {
      path: { label: "Path that clients mount", value: old?.path ?? "/", fixed: !!old },
      ...placeFields(cluster, old),
      clients: {
        label: "Who may mount",
        type: "lines",
        value: old?.clients.map(format).join("\n"),
        optional: true,
        hint: "One on each line, such as 10.0.0.0/24,ro. Options: ro, root_squash, all_squash, secure, anonuid=N, anongid=N.",
      },
    },
    command: ({ path, volume, directory, clients }) => command("export set", [path], { volume, directory, client: linesOf(clients) }),
    async run(values) {
      if (others.some((other) => other.path === values.path)) throw new Error("there is such an export already");
      await ask(url`PUT exports?path=${values.path}`, { ...values, clients: linesOf(values.clients).map(parse) });
    },
  });

const remove = ({ path }: Export) =>
  action({
    title: `Remove the export ${path}`,
    intro: "Clients that have mounted it may lose their access. The files stay.",
    verb: "Remove",
    grave: true,
    command: () => command("export remove", [path]),
    run: () => ask(url`DELETE exports?path=${path}`),
  });

export function Exports({ cluster }: { cluster: Api["Overview"] }) {
  const all = useResource<Export[]>("exports", 10);
  return (
    <Card
      title="Exports over NFS"
      tools={<Do needs="administrator" label="Add export" icon={Plus} action={set(cluster, all.value ?? [])} />}
    >
      <Table
        of={all}
        keyOf={(one) => one.path}
        empty="Nothing is exported."
        columns={{
          Path: (one) => one.path,
          Folder: (one) => `${one.volume}/${one.directory}`,
          Clients: (one) => one.clients.map(format).join(" · ") || "nobody",
        }}
        actions={(one) => (
          <>
            <Do needs="administrator" label="Change" action={set(cluster, [], one)} />
            <Do needs="administrator" label="Remove" action={remove(one)} />
          </>
        )}
      />
    </Card>
  );
}
