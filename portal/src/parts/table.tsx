import type { MouseEvent, ReactNode } from 'react';
import { unbroken } from './unbroken.tsx';

export type Column<Item> = {
  readonly name: string;
  readonly of: (item: Item) => ReactNode;
  /** CSS classes: `number` aligns digits, and `wide-only` hides the column on phones. */
  readonly className?: string;
  /** Header content to show instead of `name`. */
  readonly head?: ReactNode;
};

/** A table with one row per item. The first column is the row header. */
export const Table = <Item,>({
  items,
  columns,
  keyOf,
  isChosen,
  pick,
  empty,
  className = '',
  label,
}: {
  items: readonly Item[];
  columns: readonly Column<Item>[];
  keyOf: (item: Item) => string | number;
  isChosen?: (item: Item) => boolean;
  /** Click handler for the whole row. */
  pick?: (item: Item, event: MouseEvent) => void;
  /** The message shown if there are no items. */
  empty?: string;
  className?: string;
  label?: string;
}) =>
  items.length === 0 && empty ? (
    <p className="soft">{empty}</p>
  ) : (
    <table className={`grid ${className}`} aria-label={label}>
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column.name} scope="col" className={column.className}>
              {column.head ?? column.name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {items.map((item) => (
          <tr
            key={keyOf(item)}
            aria-selected={isChosen?.(item)}
            onClick={pick && ((event) => pick(item, event))}
          >
            {columns.map((column, at) => {
              const Cell = at === 0 ? 'th' : 'td';
              return (
                <Cell key={column.name} scope={at === 0 ? 'row' : undefined} className={column.className}>
                  {unbroken(column.of(item))}
                </Cell>
              );
            })}
          </tr>
        ))}
      </tbody>
    </table>
  );
