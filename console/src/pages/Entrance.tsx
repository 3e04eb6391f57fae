import { useState } from "preact/hooks";
import { type Api, ask, logOn, origin } from "../api";
import { useResource } from "../polling";
import { command } from "../text";
import { action, Form } from "../ui/Form";
import { Brand, Failure } from "../ui/parts";
import { Mounts } from "./Mounts";

const firstUser = "nas";

export function LogOn({ error }: { error?: Error }) {
  const form = action({
    title: "Log on",
    verb: "Log on",
    fields: {
      name: { label: "Name", autocomplete: "username" },
      password: {
        label: "Password",
        type: "password",
        autocomplete: "current-password",
        hint: "Forgotten? Run nasgate console on the gateway's machine.",
      },
    },
    command: ({ name }) => command("login", [`https://${location.host}`], { user: name }),
    run: (proof) => logOn(proof),
  });
  return (
    <main class="entrance">
      <Brand />
      <h1>Log on</h1>
      <Failure error={error} />
      {/* A gateway takes passwords only from its own page. */}
      <div class="card">{origin.value === location.origin ? <Form of={form} /> : <a href={origin.value}>Go on at {origin.value}</a>}</div>
    </main>
  );
}

export const networkField = ({ servesNetwork, mayChooseNetwork }: Api["SettingsReport"]) => ({
  label: "Who may mount",
  value: servesNetwork ? "on" : "off",
  choices: Object.entries({ off: "Only the gateway's computer", on: "My network" }),
  fixed: !mayChooseNetwork,
  hint: mayChooseNetwork
    ? "SMB asks for a password. NFS trusts every computer with a private address, until you narrow that under Shares."
    : "The gateway's option --listen decides this.",
});

const setUp = (settings: Api["SettingsReport"]) =>
  action({
    title: "Welcome",
    verb: "Continue",
    fields: {
      password: {
        label: `Password for "${firstUser}"`,
        type: "password",
        autocomplete: "new-password",
        pattern: ".{8,}",
        hint: "At least 8 characters. It opens the drive and this console.",
      },
      network: networkField(settings),
    },
    command: ({ network }) =>
      [command("user passwd", [firstUser]), command("user set", [firstUser], { role: "administrator" })]
        .concat(settings.mayChooseNetwork ? command("setting network", [network]) : [])
        .join("\n"),
    async run({ password, network }) {
      if (settings.mayChooseNetwork) await ask("PUT settings/network", { on: network === "on" });
      await ask(`PATCH users/${firstUser}`, { password, role: "administrator" });
      await logOn({ name: firstUser, password });
    },
  });

export function Welcome() {
  const { value, error } = useResource<Api["SettingsReport"]>("settings", 0);
  const [isDone, setDone] = useState(false);
  return (
    <main class="entrance">
      <Brand />
      <h1 aria-live="polite">{isDone ? "Your drive is ready" : "Welcome to your shared drive"}</h1>
      <Failure error={error} />
      {isDone ? (
        <>
          <Mounts volume="files" />
          <a class="button first" href="#/">
            Open the console
          </a>
        </>
      ) : (
        value && (
          <div class="card">
            <Form of={setUp(value)} done={() => setDone(true)} />
          </div>
        )
      )}
    </main>
  );
}
