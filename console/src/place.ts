import type { Api } from "./api";
import { Store } from "./store";

const read = () => new URL(`page:/${location.hash.replace(/^#\/*/, "")}`);

/** The page and its parameters, from the fragment of the URL. */
export const place = new Store(read());
addEventListener("hashchange", () => place.set(read()));

export const parameter = (name: string) => place.value.searchParams.get(name) ?? "";

/** A link to a page, in the same volume. */
export function link(page: string, parameters: Record<string, string> = {}) {
  const query = `${new URLSearchParams(Object.entries({ volume: parameter("volume"), ...parameters }).filter(([, value]) => value))}`;
  return `#/${page}${query && "?"}${query}`;
}

export interface PageProps {
  cluster: Api["Overview"];
  volume: Api["VolumeReport"];
}
