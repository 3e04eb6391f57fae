import { plain, quote } from "../text";
import { Advice, type Advised } from "../ui/Advice";

/** How a change affects access. Null if there is nothing to report, so that the form closes. */
export const review = ({ removed, warnings }: { removed: string[]; warnings: string[] }, about?: Advised) =>
  removed.length + warnings.length === 0 ? null : (
    <>
      <p>Saved.</p>
      {removed.map((restriction) => (
        <p>Removed: {plain(restriction)}.</p>
      ))}
      {warnings.map((warning) => (
        <p>
          <strong>Warning:</strong> {plain(warning)}.
          <Advice text={warning} {...about} />
        </p>
      ))}
    </>
  );

/** The values that differ from the form's initial ones, so that concurrent changes to other fields are preserved. */
export const changed = <Values extends object>(values: Values, old: Values) =>
  Object.fromEntries(
    Object.entries(values).filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(old[name as keyof Values])),
  ) as Partial<Values>;

/** Options of a command that changes only what it names. Empty values and the default volume must be named too. */
export const named = (options: Record<string, string | undefined>) =>
  Object.entries(options)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => ` --${name} ${quote(value || (name === "directory" ? "/" : ""))}`)
    .join("");
