import { encode } from "uqr";
import { type Api, ask, logOut, session } from "../api";
import { usePolling, useResource } from "../polling";
import { command } from "../text";
import { begin, Do, showFailure } from "../ui/Dialog";
import { action, Form } from "../ui/Form";
import { Badge, Brand, Card, Copyable, Failure } from "../ui/parts";

const password = { label: "Current password", type: "password", autocomplete: "current-password" } as const;
const newPassword = { type: "password", autocomplete: "new-password", pattern: ".{8,}" } as const;

export const codeField = {
  label: "Code",
  autocomplete: "one-time-code",
  pattern: "[0-9]{3} ?[0-9]{3}",
  hint: "The six digits that your authenticator app shows.",
};

let isChanging = false;

/** A change ends all sessions of the user, and returns the one in which this page continues. */
async function change(operation: string, body: unknown) {
  isChanging = true;
  try {
    session.set(await ask(operation, body));
  } finally {
    isChanging = false;
  }
}

/** Notices that a second factor is no longer required. */
async function checkRequirement(signal: AbortSignal) {
  // During a change the old token may be refused already, which would log the user out.
  if (isChanging) return;

  const asked = session.value;
  const { role, secondFactor } = await ask<Api["Session"]>("GET session", undefined, signal);
  if (asked && session.value === asked && secondFactor !== "missing") session.set({ ...asked, role, secondFactor });
}

const setPassword = action({
  title: "Change password",
  intro: "Your computers are disconnected from the shares, and then need the new password. Save your open files first.",
  verb: "Save",
  fields: {
    password,
    newPassword: { ...newPassword, label: "New password", hint: "At least 8 characters." },
    again: { ...newPassword, label: "Repeat new password" },
  },
  command: () => command("account passwd"),
  async run({ again, ...passwords }) {
    if (again !== passwords.newPassword) throw new Error("the new passwords do not match");
    await change("PUT account/password", passwords);
  },
});

function QrCode({ text }: { text: string }) {
  const { size, data } = encode(text, { ecc: "M", border: 4 });
  const squares = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
  return (
    <svg class="qr" role="img" aria-label="QR code of the key" viewBox={`0 0 ${size} ${size}`}>
      <path d={squares.join("")} />
    </svg>
  );
}

const makeKey = () => ask<Api["FactorKey"]>("POST account/keys");

const enrol = ({ key, uri }: Api["FactorKey"]) =>
  action({
    title: "Set up a second factor",
    intro: "Scan this with an authenticator app on your phone, or type the key into the app.",
    details: (
      <>
        <QrCode text={uri} />
        <Copyable text={key.replace(/.{4}(?!$)/g, "$& ")} />
      </>
    ),
    verb: "Turn on",
    fields: { password, otp: codeField },
    command: () => command("account enrol"),
    run: (values) => change("PUT account/second-factor", { ...values, key }),
  });

const unenrol = action({
  title: "Remove second factor",
  intro: "If a second factor is required, you are asked to set up a new one. That is how you move to another phone.",
  verb: "Remove",
  grave: true,
  fields: { password, otp: codeField },
  command: () => command("account unenrol"),
  run: (values) => change("POST account/second-factor/removal", values),
});

export function Account() {
  const { value, error } = useResource<Api["Session"]>("session", 0);
  if (!value) return error ? <Failure error={error} /> : <p aria-busy="true">Loading…</p>;
  if (!value.secondFactor) return <p>You are logged in with a link from the gateway machine, which belongs to no user.</p>;

  const isOfDomain = value.name.includes("\\");
  const isOn = value.secondFactor === "on";
  const setUp = (
    <button type="button" onClick={() => makeKey().then((key) => begin(enrol(key)), showFailure)}>
      Set up
    </button>
  );
  return (
    <>
      <Card title="Password" tools={!isOfDomain && <Do needs="none" label="Change password" action={setPassword} />}>
        <p>
          {isOfDomain
            ? "Your password is that of the domain. Change it on your computer."
            : "The shares and this console have the same password."}
        </p>
      </Card>
      <Card title="Second factor" tools={isOn ? <Do needs="none" label="Remove" action={unenrol} /> : setUp}>
        <p>
          <Badge tone={isOn ? "good" : "calm"} text={value.secondFactor} /> With a second factor, this console also asks for a code from
          your phone. The shares ask only for the password.
        </p>
      </Card>
    </>
  );
}

/** The only page for a user who must have a second factor and has none. */
export function Enrolment() {
  // A key that has been scanned must stay when the form is refused, and everything reloads.
  const { value, error } = usePolling<Api["FactorKey"]>("key", 0, async (_, last) => last ?? makeKey());
  usePolling("requirement", 3, checkRequirement);
  return (
    <main class="entrance">
      <Brand />
      <h1>Set up a second factor</h1>
      <p>Your administrator requires it for this console.</p>
      <Failure error={error} />
      {value && (
        <div class="card">
          <Form of={enrol(value)} cancel={logOut} />
        </div>
      )}
    </main>
  );
}
