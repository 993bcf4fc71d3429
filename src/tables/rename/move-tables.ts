/** Gives tables other names, with everything that the lake records under those names. No data file moves. */

import {
  formatTableName,
  inspectTable,
  isUnreadable,
  type Lake,
  listTables,
  loadTable,
  ownerProperty,
  parseTableName,
  rawRowsProperty,
  saveProtection,
  setProperties,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { recordRename } from '../../platform/privacy/first-names.ts';
import { copyErasedRecords } from '../../platform/privacy/suppressions.ts';

export type Moves = {
  /** The new names by the old, also of the tables that do not exist at present. */
  readonly tables: ReadonlyMap<string, string>;
  /** The same for the property `lastro.owner`. */
  readonly owners: ReadonlyMap<string, string>;
};

/** Replaces the tables in a text such as `{"via":"silver.clientes.id"}` or `silver.clientes:cpf`. */
export const withNewNames = (text: string, { tables }: Pick<Moves, 'tables'>): string => {
  const names = [...tables.keys()].map((name) => name.replaceAll('.', '\\.')).join('|');
  const pattern = new RegExp(`(?<![\\p{L}\\d_.-])(?:${names})(?![\\p{L}\\d_-])`, 'gu');
  return text.replace(pattern, (name) => tables.get(name) ?? name);
};

/** Lineage, links, masks and copies of held rows all name tables in Lastro's properties. */
const changedProperties = (
  properties: Readonly<Record<string, string>>,
  moves: Moves,
): Record<string, string | null> => {
  const changes: Record<string, string | null> = {};

  for (const [key, value] of Object.entries(properties).filter(([name]) => name.startsWith('lastro.'))) {
    const source = key.startsWith(rawRowsProperty)
      ? moves.tables.get(key.slice(rawRowsProperty.length))
      : undefined;
    const renamed = key === ownerProperty ? (moves.owners.get(value) ?? value) : withNewNames(value, moves);

    if (source !== undefined) {
      Object.assign(changes, { [key]: null, [rawRowsProperty + source]: value });
    } else if (renamed !== value) {
      changes[key] = renamed;
    }
  }
  return changes;
};

const moveEntry = async ({ catalog }: Lake, tx: Tx, from: string, to: string): Promise<boolean> => {
  const entry = await catalog.load(parseTableName(from), tx);
  if (!entry) {
    return false;
  }

  const removed = await catalog.swap(parseTableName(from), { from: entry, to: null }, tx);
  const added = await catalog.swap(parseTableName(to), { from: null, to: entry.metadataLocation }, tx);
  if (removed !== 'done' || added !== 'done') {
    throw new ExpectedError(`${from} or ${to} was written meanwhile, so nothing was renamed; try again`, 1);
  }
  return true;
};

const moveRecords = async (tx: Tx, from: string, to: string): Promise<void> => {
  for (const records of ['table_retention', 'quarantine_dismissals', 'pipeline_freshness']) {
    await tx.query(`DELETE FROM ${records} WHERE table_name = $1`, [to]);
    await tx.query(`UPDATE ${records} SET table_name = $2 WHERE table_name = $1`, [from, to]);
  }

  await tx.query(
    `UPDATE sql_models SET reads = ARRAY(SELECT unnest(array_replace(reads, $1, $2)) COLLATE "C" ORDER BY 1) WHERE $1 = ANY (reads)`,
    [from, to],
  );
  await tx.query(
    `UPDATE open_codes SET target = $2 || substr(target, length($1) + 1) WHERE starts_with(target, $1 || '.')`,
    [from, to],
  );
  await tx.query('DELETE FROM declared_tables WHERE table_name = $1', [from]);
  await copyErasedRecords(tx, from, to);
  await recordRename(tx, from, to);
};

/** Returns the old names of the tables that it moved. */
export const moveTables = async (lake: Lake, tx: Tx, moves: Moves): Promise<string[]> => {
  for (const name of (await listTables(lake)).map(formatTableName)) {
    const table = await inspectTable(lake, name);
    const changes = table && !isUnreadable(table) ? changedProperties(table.metadata.properties, moves) : {};
    if (Object.keys(changes).length > 0) {
      await setProperties(lake, name, changes, { tx });
    }
  }

  const moved: string[] = [];
  for (const [from, to] of moves.tables) {
    await moveRecords(tx, from, to);
    if (await moveEntry(lake, tx, from, to)) {
      await saveProtection(tx, await loadTable(lake, to, tx));
      moved.push(from);
    }
  }

  await tx.query('DELETE FROM declared_tables WHERE owner = ANY ($1)', [[...moves.owners.keys()]]);
  return moved;
};
