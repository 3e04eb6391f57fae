import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect } from "preact/hooks";
import { plain } from "../text";

export interface FieldForm {
  label: string;
  /** A checkbox has the value "on", or an empty one. */
  type?: "password" | "number" | "checkbox" | "lines" | "url" | "search" | "date" | "datetime-local";
  value?: string | number | boolean | null;
  /** The values, alone or with their labels. */
  choices?: (string | [string, string])[];
  hint?: string;
  pattern?: string;
  autocomplete?: string;
  optional?: boolean;
  fixed?: boolean;
  /** It is behind "Advanced". */
  advanced?: boolean;
  /** Decides by the values of the form whether it is shown. */
  shown?: (values: Record<string, string>) => boolean;
  /** Takes the place of the label and the input. */
  editor?: (value: string, change: (value: string) => void) => ComponentChildren;
  /** Takes the focus when it appears. */
  focused?: boolean;
  /** Another way to choose the value, shown below the input. */
  below?: (value: string, change: (value: string) => void) => ComponentChildren;
}

export const firstValue = ({ value, choices }: FieldForm) => (value === true ? "on" : `${value || [choices?.[0] ?? ""].flat()[0]}`);

export function Field({ form, value, change }: { form: FieldForm; value: string; change: (value: string) => void }) {
  const id = useId();
  useLayoutEffect(() => {
    if (form.focused) document.getElementById(id)?.focus();
  }, [form.focused, id]);
  if (form.editor) return <>{form.editor(value, change)}</>;

  const common = { id, "aria-describedby": form.hint && `${id}-hint`, disabled: form.fixed };
  const typed = { ...common, value, onInput: (event: Event) => change((event.target as HTMLInputElement).value) };
  const text = { ...typed, required: !form.optional, spellcheck: false, autocomplete: form.autocomplete ?? "off" };
  return (
    <div class={`field ${form.type ?? ""}`}>
      <label for={id}>{plain(form.label)}</label>
      {form.type === "checkbox" ? (
        <input {...common} type="checkbox" checked={!!value} onInput={(event) => change(event.currentTarget.checked ? "on" : "")} />
      ) : form.choices ? (
        <select {...typed}>
          {form.choices
            .map((choice) => [choice].flat())
            .map(([key, label]) => (
              <option value={key}>{label ?? key}</option>
            ))}
        </select>
      ) : form.type === "lines" ? (
        <textarea {...text} rows={5} />
      ) : (
        <input {...text} type={form.type as "text"} pattern={form.pattern} min={0} step={1} autocapitalize="off" />
      )}
      {!form.fixed && form.below?.(value, change)}
      {form.hint && <small id={`${id}-hint`}>{form.hint}</small>}
    </div>
  );
}
