import { type Api, addressOf, ask, authorization, Refusal, url } from "../api";
import { refresh } from "../polling";
import { Store } from "../store";

export interface Upload {
  volume: string;
  path: string;
  file: File;
  replace: boolean;
  sent: number;
  request: XMLHttpRequest;
  error?: Refusal;
}

/** Uploads continue while the user is on other pages. A failed one stays listed until it is dismissed. */
export const uploads = new Store<Upload[]>([]);
let queue = Promise.resolve();

addEventListener("beforeunload", (event) => uploads.value.some((one) => !one.error) && event.preventDefault());

export function upload(volume: string, path: string, file: File, replace: boolean) {
  const one = { volume, path, file, replace, sent: 0, request: new XMLHttpRequest() };
  uploads.set([...uploads.value, one]);
  queue = queue.then(() => send(one));
}

export function dismiss(one: Upload) {
  one.request.abort();
  uploads.set(uploads.value.filter((other) => other !== one));
}

// XMLHttpRequest, because fetch does not report upload progress.
async function send(one: Upload) {
  if (!uploads.value.includes(one)) return;

  const { request } = one;
  request.open("PUT", addressOf(url`volumes/${one.volume}/content?path=${one.path}&replace=${one.replace}`));
  request.setRequestHeader("authorization", authorization());
  request.responseType = "json";
  request.upload.onprogress = ({ loaded }) => {
    one.sent = loaded;
    uploads.set(uploads.value);
  };
  request.send(one.file);
  await new Promise((ended) => request.addEventListener("loadend", ended));
  if (request.status !== 204) one.error = new Refusal(request.status, request.response);
  uploads.set(uploads.value.filter((other) => other !== one || one.error));
  refresh();
}

export const save = (href: string, name = "") => Object.assign(document.createElement("a"), { href, download: name }).click();

export async function download(volume: string, path: string, at: string) {
  const { code } = await ask<Api["Ticket"]>(url`POST volumes/${volume}/tickets?path=${path}&at=${at}`);
  save(addressOf(url`volumes/${volume}/content?path=${path}&at=${at}&ticket=${code}`));
}
