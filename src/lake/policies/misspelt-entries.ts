/** Finds the entries of `LAKE_POLICIES` that may have been meant for a table, and would protect it better. */

import { editDistance } from '../../shared/edit-distance.ts';
import { parsePersonal, type TableFacts } from '../iceberg/governance.ts';
import type { Policies, PolicyEntry } from '../iceberg/policy-schema.ts';
import { masksAmong } from '../iceberg/remembered-masks.ts';
import { decidePolicy, type KnownTables, sourcesOf } from './decide.ts';
import { protectionOf, type TablePolicy } from './table-policy.ts';

/** An entry that is spelt almost like a table. It is a mistake only if it matches no table itself. */
export type NearMiss = { readonly entry: string; readonly table: string };

/** Shorter namespaces, such as `rh` and `ri`, differ by one letter on purpose. */
const minNamespaceLength = 4;

const withoutDigits = (name: string): string => name.replaceAll(/\d/g, '');

/** Names that differ only in digits, such as `saldos_2026` and `saldos_2027`, are those of different tables. */
const isNear = (one: string, other: string, maxEdits: number): boolean => {
  const [written, meant] = [one.toLowerCase(), other.toLowerCase()];
  if (written === meant) {
    return true;
  }
  return withoutDigits(written) !== withoutDigits(meant) && editDistance(written, meant) <= maxEdits;
};

const mayMean = ({ tables }: Policies, entry: string, table: string): boolean => {
  if (!entry.endsWith('*')) {
    return !(table in tables) && isNear(entry, table, 2);
  }

  const namespace = table.slice(0, table.lastIndexOf('.'));
  const maxEdits = namespace.length < minNamespaceLength ? 0 : 1;
  return entry !== '*' && entry !== `${namespace}.*` && isNear(entry, `${namespace}.*`, maxEdits);
};

/** Whether an entry would give a table a mask, a row filter or fewer readers than its policy has. */
const wouldProtect = (
  [name, { personal, area, readers }]: readonly [string, PolicyEntry],
  { schema }: TableFacts,
  policy: TablePolicy,
): boolean => {
  const columns = new Set(schema.fields.map((field) => field.name.toLowerCase()));
  const masked = Object.keys(masksAmong(parsePersonal(personal)));

  // An entry for one table names only columns of that table, so a table that lacks one was not meant.
  const named = [...masked, ...(area === undefined ? [] : [area.toLowerCase()])];
  if (!name.endsWith('*') && !named.every((column) => columns.has(column))) {
    return false;
  }

  return (
    masked.some((column) => columns.has(column) && !protectionOf(policy, column)) ||
    (area !== undefined && area !== policy.area) ||
    (readers === 'admin' && policy.readers !== 'admin')
  );
};

/** Returns the near misses of one table. `known` must have the table, and those that it is derived from. */
export const nearMissesOf = (policies: Policies, table: string, known: KnownTables): NearMiss[] => {
  const { tables, builtIn } = policies;
  const facts = known.get(table);
  if (!builtIn || !facts) {
    return [];
  }

  return Object.entries(tables)
    .filter(([name]) => !(name in builtIn.tables) && mayMean(policies, name, table))
    .filter((entry) => wouldProtect(entry, facts, decidePolicy(policies, table, known)))
    .map(([entry]) => ({ entry, table }));
};

/** Like `nearMissesOf`, also for the tables that this one is derived from, whose protection it would inherit. */
export const upstreamNearMisses = (policies: Policies, table: string, known: KnownTables): NearMiss[] => {
  if (!policies.builtIn) {
    return [];
  }

  // A Set's iterator also visits the names that are added during the loop.
  const upstream = new Set([table]);
  for (const name of upstream) {
    const facts = known.get(name);
    for (const source of facts ? sourcesOf(policies, name, facts) : []) {
      upstream.add(source);
    }
  }
  return [...upstream].flatMap((name) => nearMissesOf(policies, name, known));
};
