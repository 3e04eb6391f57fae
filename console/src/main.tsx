import { render } from "preact";
import { logIn, session } from "./api";
import { PersonalShell } from "./PersonalShell";
import { Enrolment } from "./pages/Account";
import { Login, Welcome } from "./pages/Entrance";
import { place } from "./place";
import { Shell } from "./Shell";
import { Store, useStore } from "./store";
import "./style/base.css";
import "./style/layout.css";
import "./style/parts.css";
import "./style/files.css";
import "./style/backups.css";

const refusal = new Store<Error | undefined>(undefined);

/** Logs in with the link printed in the terminal, after removing its code from the address bar. */
async function followLink() {
  const [, kind, code] = location.hash.match(/^#(start|code)=(.+)/) ?? [];
  if (!code) return;

  location.replace(kind === "start" ? "#/welcome" : "#/");
  await logIn({ code }).catch((error) => refusal.set(error));
}

function Console() {
  const [visitor, { pathname }, error] = [useStore(session), useStore(place), useStore(refusal)];
  if (!visitor) return <Login error={error} />;
  if (visitor.secondFactor === "missing") return <Enrolment />;
  if (visitor.role === "none") return <PersonalShell />;
  return pathname === "/welcome" ? <Welcome /> : <Shell />;
}

document.documentElement.style.colorScheme = localStorage.getItem("colours") ?? "";
addEventListener("hashchange", followLink);
await followLink();
render(<Console />, document.getElementById("console") as HTMLElement);
