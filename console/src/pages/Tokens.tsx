import { Plus } from "lucide";
import { type Api, ask, roles, url } from "../api";
import { useResource } from "../polling";
import { command, when } from "../text";
import { Do } from "../ui/Dialog";
import { action } from "../ui/Form";
import { Card, Copyable } from "../ui/parts";
import { Table } from "../ui/Table";

export const roleHint =
  "Viewers have read-only access. Operators can also restore, disconnect clients and set quotas. Administrators have full access.";

const create = action({
  title: "Create token",
  verb: "Create",
  fields: {
    name: { label: "Name" },
    role: { label: "Role", choices: roles.slice(1), hint: roleHint },
    days: { label: "Lifetime in days", value: 90, hint: "A number of days, or a duration such as 4w or 1y." },
  },
  command: ({ name, ...options }) => command("token add", [name], options),
  async run(values) {
    const { token } = await ask<Api["Session"]>("POST tokens", values);
    return (
      <>
        <p>Copy the token now. It will not be shown again.</p>
        <Copyable text={token ?? ""} />
      </>
    );
  },
});

const revoke = (name: string) =>
  action({
    title: `Revoke token ${name}`,
    intro: "Scripts that use this token lose access. This cannot be undone.",
    verb: "Revoke",
    grave: true,
    command: () => command("token remove", [name]),
    run: () => ask(url`DELETE tokens/${name}`),
  });

const makerOf = ({ madeBy }: Api["Session"]) =>
  madeBy?.replace(/^machine:(.*)/, "$1 (on a gateway's machine)").replace(/^script:(.*)/, "$1 (a token)") ?? "unknown";

export const Tokens = () => (
  <Card title="API tokens" tools={<Do needs="administrator" label="Create token" icon={Plus} action={create} />}>
    <Table
      of={useResource<Api["Session"][]>("tokens", 10)}
      keyOf={(token) => token.name}
      empty="No tokens."
      columns={{ Name: (token) => token.name, Role: (token) => token.role, "Made by": makerOf, Expires: (token) => when(token.expires) }}
      actions={(token) => <Do needs="administrator" label="Revoke" action={revoke(token.name)} />}
    />
  </Card>
);
