import { type Api, ask, origin, Refusal, send } from "./api";
import { refresh, usePolling } from "./polling";

/** The consoles of all gateways known to this page, by name. */
export const consoles = new Map<string, string>();

const timeout = () => AbortSignal.timeout(6000);

/** Polls the overview. If the gateway stops responding, the page switches to another one that the browser trusts. */
export const useOverview = () =>
  usePolling("overview", 2, async () => {
    try {
      const overview = await ask<Api["Overview"]>("GET overview", undefined, timeout());
      for (const gateway of overview.gateways) if (gateway.console) consoles.set(gateway.name, gateway.console);
      return overview;
    } catch (error) {
      if (error instanceof Refusal && error.status === 0 && consoles.size > 1) await switchGateway();
      throw error;
    }
  });

async function switchGateway() {
  const others = [location.origin, ...consoles.values()].filter((other) => other !== origin.value);
  const attempts = others.map((other) => send("GET session", undefined, timeout(), other).then(() => other));
  const found = await Promise.any(attempts).catch(() => null);
  if (!found) return;

  origin.set(found);
  refresh();
}
