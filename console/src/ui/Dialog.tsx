import type { IconNode } from "lucide";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { may, type Role } from "../api";
import { Store, useStore } from "../store";
import { plain } from "../text";
import { type Action, Form } from "./Form";
import { Failure, Icon } from "./parts";

const shown = new Store<{ title: string; content: ComponentChildren } | null>(null);
const notice = new Store("");
export const close = () => shown.set(null);

/** Shows a result, with a button that closes it. */
export function show(title: string, result: ComponentChildren) {
  const content = (
    <div class="result">
      {result}
      <div class="tools">
        <button type="button" onClick={close}>
          Close
        </button>
      </div>
    </div>
  );
  shown.set({ title, content });
}

export const showFailure = (error: Error) => show("Operation failed", <Failure error={error} />);

export function begin(action: Action) {
  // A long action continues when its form is hidden, and must still report a failure.
  const run: Action["run"] = (values) =>
    action.run(values).catch((error) => {
      if (shown.value !== own) showFailure(error);
      throw error;
    });
  function done(result: ComponentChildren) {
    if (result) return show(action.title, result);
    if (shown.value === own) close();
    notice.set(`Done: ${plain(action.title)}`);
  }
  const own = { title: action.title, content: <Form key={action} of={{ ...action, run }} done={done} cancel={close} /> };
  notice.set("");
  shown.set(own);
}

/** A button that opens the form of an action. Users with a lower role do not see it. */
export function Do({ needs, label, icon, action }: { needs: Role; label: string; icon?: IconNode; action: Action }) {
  return may(needs) ? (
    <button type="button" title={plain(action.title)} onClick={() => begin(action)}>
      {icon && <Icon of={icon} />}
      {label}
    </button>
  ) : null;
}

export function Dialog() {
  const [now, text] = [useStore(shown), useStore(notice)];
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    // Opening it again moves the focus to the new content.
    dialog.current?.close();
    if (now) dialog.current?.showModal();
  }, [now]);
  useLayoutEffect(() => close, []);
  return (
    <>
      <dialog ref={dialog} aria-label={now?.title} onCancel={close}>
        {now && <h2>{plain(now.title)}</h2>}
        {now?.content}
      </dialog>
      <output>
        {text && (
          <span class="notice" onAnimationEnd={() => notice.set("")}>
            {text}
          </span>
        )}
      </output>
    </>
  );
}
