import type { components } from "./openapi";
import { Store } from "./store";

/** Responses have all fields, including those that are optional in a request. */
type Whole<T> = T extends object ? { [Name in keyof T]-?: Whole<T[Name]> } : T;
export type Api = Whole<components["schemas"]>;
export type Role = Api["Session"]["role"];
export const roles: Role[] = ["none", "viewer", "operator", "administrator"];

/** The token stays in this tab. There is no cookie, so other sites have nothing to forge. */
export const session = new Store<Api["Session"] | null>(JSON.parse(sessionStorage.getItem("session") ?? "null"));
session.listeners.add(() => sessionStorage.setItem("session", JSON.stringify(session.value)));

/** The gateway that receives the requests. It changes when that gateway fails. */
export const origin = new Store(location.origin);

export const may = (role: Role) => roles.indexOf(session.value?.role ?? "none") >= roles.indexOf(role);
/** False for a link from the gateway machine. Every user may restore their own files, whatever their role. */
export const isUser = () => !!session.value?.secondFactor;
export const addressOf = (target: string, gateway = origin.value) => `${gateway}/api/v1/${target}`;
export const authorization = () => `Bearer ${session.value?.token}`;

/** A tag for templates: escapes the values in a path and its query. */
export const url = (parts: TemplateStringsArray, ...values: unknown[]) =>
  String.raw(parts, ...values.map((value) => encodeURIComponent(String(value ?? ""))));

/** The status is 0 if the gateway did not respond. */
export class Refusal extends Error {
  readonly code?: Api["Problem"]["code"];

  constructor(
    readonly status: number,
    readonly problem?: Partial<Api["Problem"]> | null,
  ) {
    super([problem?.detail ?? "the gateway is not responding", problem?.hint].filter(Boolean).join("; "));
    this.code = problem?.code;
  }
}

export async function send(operation: string, body?: unknown, signal?: AbortSignal, gateway?: string): Promise<Response> {
  const [method, target = ""] = operation.split(" ");
  // An empty name, . or .. would address another resource: the volume instead of its snapshot.
  if (/^[^?]*\/\.{0,2}(\/|\?|$)/.test(target)) throw new Refusal(400, { detail: "invalid name" });

  const headers = { authorization: authorization(), "content-type": "application/json" };
  const response = await fetch(addressOf(target, gateway), { method, headers, signal, body: JSON.stringify(body) }).catch(() => null);
  if (response?.ok) return response;
  if (response?.status === 401 && session.value && headers.authorization === authorization()) session.set(null);
  const refusal = new Refusal(response?.status ?? 0, await response?.json().catch(() => null));
  if (refusal.problem?.needs === "enrolment" && session.value) session.set({ ...session.value, secondFactor: "missing" });
  throw refusal;
}

export async function ask<T = undefined>(operation: string, body?: unknown, signal?: AbortSignal): Promise<T> {
  const response = await send(operation, body, signal);
  return response.status === 204 ? (undefined as T) : response.json();
}

export async function logIn(credentials: Partial<Api["Logon"]>) {
  session.set(await ask("POST session", credentials));
}

export const logOut = () => ask("DELETE session").finally(() => session.set(null));
