import { useEffect, useRef, useState } from "preact/hooks";
import { ask, type Refusal } from "./api";
import { Store, useStore } from "./store";

const changes = new Store(0);

/** Makes every part of the page reload its data at once. */
export const refresh = () => changes.set(changes.value + 1);

export interface Answer<T> {
  value?: T;
  error?: Refusal;
}

/** Polls while the page is visible, or loads once if `seconds` is 0. A new key discards the last value. */
export function usePolling<T>(key: string, seconds: number, load: (signal: AbortSignal, last?: T) => Promise<T>): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T> & { key?: string }>({});
  const current = answer.key === key ? answer : {};
  const newest = useRef({ load, current });
  newest.current = { load, current };
  const change = useStore(changes);
  useEffect(() => {
    const ended = new AbortController();
    let timer = 0;
    async function poll() {
      const last = newest.current.current.value;
      if (!document.hidden || last === undefined || seconds === 0) {
        // A request to a gateway that hangs must not end the polling.
        const signal = seconds > 0 ? AbortSignal.any([ended.signal, AbortSignal.timeout(20_000)]) : ended.signal;
        const next = await newest.current.load(signal, last).then(
          (value) => ({ value }),
          (error) => ({ error, value: error.status === 404 ? undefined : last }),
        );
        if (ended.signal.aborted) return;
        setAnswer({ key, ...next });
      }
      if (seconds > 0) timer = window.setTimeout(poll, seconds * 1000);
    }
    poll();
    return () => {
      ended.abort();
      clearTimeout(timer);
    };
  }, [key, seconds, change]);
  return current;
}

export const useResource = <T>(target: string, seconds = 3) =>
  usePolling<T>(target, seconds, (signal) => ask(`GET ${target}`, undefined, signal));
