import { type Api, addressOf, ask, send, url } from "../api";

export const save = (href: string, name = "") => Object.assign(document.createElement("a"), { href, download: name }).click();

const ticketFor = async (volume: string, path: string, at: string) =>
  (await ask<Api["Ticket"]>(url`POST volumes/${volume}/tickets?path=${path}&at=${at}`)).code;

export async function download(volume: string, path: string, at: string) {
  // The browser would show nothing for a version that the history has dropped.
  if (at) await (await send(url`GET volumes/${volume}/content?path=${path}&at=${at}`)).body?.cancel();
  save(addressOf(url`volumes/${volume}/content?path=${path}&at=${at}&ticket=${await ticketFor(volume, path, at)}`));
}

/** Downloads some entries of a folder, or all of it, as a ZIP file. A refusal comes with the selection, where the page can show it. */
export async function downloadArchive(volume: string, path: string, at: string, names: string[] = []) {
  const { id } = await ask<Api["Selection"]>(url`POST volumes/${volume}/selections?path=${path}&at=${at}`, { names });
  save(addressOf(url`volumes/${volume}/archive?path=${path}&at=${at}&selection=${id}&ticket=${await ticketFor(volume, path, at)}`));
}
