import { type Api, ask } from "../api";
import { command } from "../text";
import type { FieldForm } from "../ui/Field";

type Values = { nfs: string; computers: string };

/** The default admits all private networks, which nobody has chosen. So the form offers no computers then. */
export function nfsFields(report: Api["NfsReport"] | null, shown: (values: Record<string, string>) => boolean) {
  const clients = report?.isDefault ? [] : (report?.clients ?? []);
  const nfs: FieldForm = {
    label: "NFS",
    value: clients.length > 0 ? "on" : "off",
    choices: Object.entries({ off: "Off for other computers", on: "On for named computers" }),
    hint: "NFS has no passwords: a computer that may mount it can act as any user. Most offices need only SMB.",
    shown,
  };
  const computers: FieldForm = {
    label: "Computers",
    value: clients.join(", "),
    hint: "Their addresses, such as 10.0.0.5, 10.0.0.6. Their root gets no special rights.",
    shown: (values) => shown(values) && values.nfs === "on",
  };
  return { nfs, computers };
}

const clientsOf = ({ nfs, computers }: Values) => (nfs === "on" ? computers.split(/[\s,]+/).filter(Boolean) : []);

export const nfsCommand = (values: Values) => command("setting set nfs", [clientsOf(values).join(",") || "off"]);

export const chooseNfs = (values: Values) => ask("PUT settings/nfs", { clients: clientsOf(values) });

export const describeNfs = ({ isDefault, clients, otherExports }: Api["NfsReport"]) =>
  [...(isDefault ? ["all private addresses, as root"] : clients), ...otherExports.map((path) => `the clients of ${path}`)].join(", ") ||
  null;
