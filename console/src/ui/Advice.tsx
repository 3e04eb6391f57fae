import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";

export interface Advised {
  /** The gateway's own advice. A command in it gets a button that opens its form, or else its page. */
  text?: string | null;
  /** A text that may quote names. A file can be named like a command, so this leads only to pages. */
  mention?: string;
  /** What it is about. The default is the volume of the page. */
  volume?: string;
  share?: string;
}

/** The shell provides the buttons: they open the forms of all pages, which themselves show advice. */
export const AdviceButtons = createContext<(advised: Advised) => ComponentChildren>(() => null);

/** Buttons for the commands that a text of the gateway names. */
export const Advice = (advised: Advised) => <>{useContext(AdviceButtons)(advised)}</>;
