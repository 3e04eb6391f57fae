import type { ComponentChildren } from "preact";
import type { Answer } from "../polling";
import { Failure, Name } from "./parts";

interface Props<T> {
  of: Answer<T[] | { items: T[]; silent?: string[] }>;
  columns: Record<string, (row: T) => ComponentChildren>;
  /** Shown instead of the titles of some columns. */
  heads?: Record<string, ComponentChildren>;
  /** The attributes of a row. */
  rowOf?: (row: T) => object;
  /** Keeps the focus on its row while the list changes. */
  keyOf?: (row: T) => string;
  actions?: (row: T) => ComponentChildren;
  arrange?: (rows: T[]) => T[];
  empty: string;
}

export function Table<T>({ of: { value, error }, columns, heads, rowOf, keyOf, actions, arrange = (rows) => rows, empty }: Props<T>) {
  if (!value)
    return error ? (
      <Failure error={error} />
    ) : (
      <p class="empty" aria-busy="true">
        Loading…
      </p>
    );

  const { items, silent = [] } = Array.isArray(value) ? { items: value } : value;
  const rows = arrange(items);
  const show = (content: ComponentChildren) => (typeof content === "string" && content ? <Name of={content} /> : content);
  return (
    <>
      {error?.status !== 0 && <Failure error={error} />}
      {silent.length > 0 && <p class="note warning">This list may be incomplete: no response from {silent.join(", ")}.</p>}
      {rows.length === 0 ? (
        <p class="empty">{empty}</p>
      ) : (
        <table>
          <thead>
            <tr>
              {Object.keys(columns).map((title) => (
                <th scope="col">{heads?.[title] ?? title}</th>
              ))}
              {actions && (
                <th scope="col">
                  <span class="unseen">Actions</span>
                </th>
              )}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={keyOf?.(row)} {...rowOf?.(row)}>
                {Object.entries(columns).map(([title, cell]) => (
                  <td data-title={title}>{show(cell(row))}</td>
                ))}
                {actions && <td class="actions">{actions(row)}</td>}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  );
}
