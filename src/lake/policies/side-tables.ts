import { ownerProperty, rawRowsProperty, type TableProperties } from '../iceberg/governance.ts';

/**
 * Describes a table that copies the rows of the table `of`. `history` uses the same columns, `raw` stores
 * each row as one text value, and `responses` stores many rows in one text value.
 */
export type SideTable = { readonly of: string; readonly kind: 'history' | 'raw' | 'responses' };

// History, quarantine, change and bronze tables are recognised by name, which also works for tables created
// by earlier releases.
const patterns: readonly (readonly [RegExp, string, SideTable['kind']])[] = [
  [/^silver\.(.+)_historico$/, 'silver.$1', 'history'],
  [/^silver\.(.+)_quarentena$/, 'silver.$1', 'raw'],
  [/^bronze\.(.+)_quarentena$/, 'bronze.$1', 'raw'],
  [/^mudancas\.(.+)$/, 'silver.$1', 'raw'],
  [/^bronze\.(.+)$/, 'silver.$1', 'responses'],
  [/^(.+)_quarantine$/, '$1', 'raw'],
];

/**
 * If this table keeps another table's history, changes, rejected rows or API responses, returns that other
 * table and the kind of copy.
 */
export const sideTableOf = (name: string, properties: TableProperties): SideTable | undefined => {
  const [pattern, replacement = '', kind = 'raw'] = patterns.find(([each]) => each.test(name)) ?? [];
  if (!pattern) return undefined;
  const of = name.replace(pattern, replacement);
  const owner = properties[ownerProperty];
  // An unrelated table may be named like a history, quarantine, change or bronze table, so check its recorded
  // owner too.
  const owners = [undefined, `pipeline ${of.slice('silver.'.length)}`, 'load quarantine', 'consolidation'];
  return owners.includes(owner) ? { of, kind } : undefined;
};

/** Returns the tables whose raw rows this table stores, such as rows that failed a quality check. */
export const rawSourcesOf = (properties: TableProperties): string[] =>
  Object.keys(properties).flatMap((key) =>
    key.startsWith(rawRowsProperty) ? [key.slice(rawRowsProperty.length)] : [],
  );
