import { type Change, openUpsert, streamDataFiles, type Table } from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { shrinksTooMuch } from '../../shared/completeness.ts';
import { counted } from '../../shared/wording/counted.ts';
import { requirePrecedence, type UnchangedFiles } from '../inputs/precedence.ts';
import type { Schema } from '../inputs/schema.ts';
import type { Work } from '../work.ts';
import { fileNumberColumn, numbered } from './batches.ts';
import { duplicateKeysReplacedNotice } from './notices.ts';
import type { Numbered, Part } from './relations.ts';
import { refuseRemovedLines } from './removed-lines.ts';

/** Judges a load by `added`, a relation of the keys that the table lacks. Without it, it searches the table itself. */
export type KeyCheck = (added?: string) => Promise<void>;

export type KeyedLoad = {
  readonly checkKeys: KeyCheck;
  readonly schema: Schema;
  readonly parts: readonly Part[];
  readonly replace: boolean;
  readonly unchanged?: UnchangedFiles | undefined;
  /**
   * A relation with the table's existing rows converted to the new column types. Set only if all rows must be
   * rewritten.
   */
  readonly rewritten?: string;
};

const union = (relations: readonly string[]): string =>
  `(${relations.map((relation) => `FROM ${relation}`).join(' UNION ALL BY NAME ')})`;

/**
 * Returns SQL that gives, for each key, each column's value from the last file in `sources` that has both
 * the key and the column. Values are wrapped in lists because `arg_max` skips nulls.
 */
const lastValues = (sources: readonly Numbered[], keyList: string, columns: readonly string[]): string => {
  const listed = sources.flatMap(({ rows, names }) => {
    const own = columns.filter((name) => names.includes(name)).map(quoteName);
    const lists = own.map((name) => `[${name}] AS ${name}`).join(', ');
    return lists ? [`(SELECT ${fileNumberColumn}, ${keyList}, ${lists} FROM ${rows})`] : [];
  });
  const values = columns.map(quoteName).map((name) => `arg_max(${name}, "__file")[1] AS ${name}`);
  return `(SELECT ${keyList}, ${values.join(', ')} FROM ${union(listed)} GROUP BY ${keyList})`;
};

/**
 * Returns a relation of the keys to write. If there are several files, `__file` is the index of the one that wins each
 * key. A key that only unchanged files have is left out, unless they all apply.
 * @throws ExpectedError if it is unclear which file should win, or whether a stored row should stay
 */
export const winningKeys = async (
  work: Work,
  { parts, unchanged }: Pick<KeyedLoad, 'parts' | 'unchanged'>,
  key: readonly string[],
): Promise<string> => {
  if (parts.length <= 1) {
    return parts[0]?.keys ?? '';
  }

  const { connection } = work.session;
  const keyList = key.map(quoteName).join(', ');
  const names = parts.map(({ input }) => input.file.name);
  const old = parts.filter(({ input }) => unchanged?.names.has(input.file.name));
  const isNew = `"__file" NOT IN (${[-1, ...old.map(({ fileNumber }) => fileNumber)]})`;
  const all = numbered(parts).map(({ keys }) => `(SELECT *, ${isNew} AS "__new" FROM ${keys})`);
  await connection.run(
    `CREATE OR REPLACE TABLE latest_keys AS
     SELECT ${keyList}, max("__file") AS "__file", max("__file", 2) FILTER ("__new") AS "__newest"
     FROM ${union(all)} GROUP BY ${keyList} ${unchanged?.appliesAll ? '' : 'HAVING bool_or("__new")'}`,
  );

  if (unchanged?.shrunk) {
    const untouchedKeys = `(SELECT ${keyList}, max("__file") AS "__file" FROM ${union(all)} GROUP BY ${keyList} HAVING NOT bool_or("__new"))`;
    await refuseRemovedLines(work, { shrunk: unchanged.shrunk, parts, keyList, untouchedKeys });
  }

  const losses = await allRows(
    connection,
    `SELECT DISTINCT loser, "__file" AS winner FROM (SELECT "__file", unnest("__newest") AS loser FROM latest_keys)
     WHERE loser < "__file" ORDER BY ALL`,
  );
  for (const loss of losses) {
    const [loser = '', winner = ''] = [names[Number(loss['loser'])], names[Number(loss['winner'])]];
    requirePrecedence(work, { loser, winner, isWinnerNew: !unchanged?.names.has(winner) });
  }
  return '(SELECT * EXCLUDE ("__newest") FROM latest_keys)';
};

/**
 * Writes the files' rows in place of the table's rows with the same key. A later file wins over an earlier one, and a
 * column that a file lacks keeps its value, from an earlier file or from the table.
 */
export const upsertChange = async (
  work: Work,
  table: Table,
  load: KeyedLoad,
): Promise<{ change: Change; rows: number; updated: number }> => {
  const { request, session, notices, step } = work;
  const {
    schema: { key, columns },
    parts,
    replace,
    rewritten,
  } = load;
  const deps = { lake: work.deps.lake, files: work.deps.files, session };
  const count = async (rows: string): Promise<number> =>
    Number((await allRows(session.connection, `SELECT count(*) AS n FROM ${rows}`))[0]?.['n']);
  step(`matching the keys of ${request.table}`);
  const keyList = key.map(quoteName).join(', ');
  const keys = await winningKeys(work, load, key);
  const sources = numbered(parts);
  const latest = sources.map(({ rows, parts: [first, ...others] }) => {
    const isLast = first === parts.at(-1) && others.length === 0;
    const winsAll = isLast && !load.unchanged?.names.has(first?.input.file.name ?? '');
    const winning = winsAll ? '' : `n SEMI JOIN ${keys} USING (${keyList}, ${fileNumberColumn})`;
    return `(SELECT * EXCLUDE (${fileNumberColumn}) FROM ${rows} ${winning})`;
  });
  const rows = await count(keys);

  const names = columns.map(({ name }) => name);
  // With `replace` the table's rows are discarded, so a missing column can take its value only from another
  // file.
  const lacking = sources.map((source) =>
    names.filter(
      (name) =>
        !source.names.includes(name) && (!replace || sources.some((other) => other.names.includes(name))),
    ),
  );
  const kept = [...new Set(lacking.flat())];
  const completed = async (stored: readonly Numbered[]): Promise<string> => {
    if (kept.length === 0) return union(latest);
    await session.connection.run(
      `CREATE OR REPLACE TABLE kept_values AS FROM ${lastValues([...stored, ...sources], keyList, kept)}`,
    );
    return union(
      latest.map((relation, at) => {
        const values = (lacking[at] ?? []).map((name) => `o.${quoteName(name)}`).join(', ');
        return values
          ? `(SELECT n.*, ${values} FROM ${relation} n LEFT JOIN kept_values o USING (${keyList}))`
          : relation;
      }),
    );
  };
  if (replace) {
    await load.checkKeys();
    step(`writing ${request.table}`, 'statement');
    const data = await streamDataFiles(deps, table, await completed([]));
    return { change: { table, replace: 'all', with: data }, rows, updated: 0 };
  }
  await using upsert = rewritten ? undefined : await openUpsert(deps, table, { key, keys, columns: kept });
  const matched = upsert?.matched ?? `(FROM ${rewritten} o SEMI JOIN ${keys} USING (${keyList}))`;
  await load.checkKeys(`(FROM ${keys} ANTI JOIN ${matched} USING (${keyList}))`);
  const stored = `(SELECT DISTINCT ON (${keyList}) *, -1 AS ${fileNumberColumn} FROM ${matched})`;
  const add = await completed([{ rows: stored, names }]);
  const updated = await count(`(SELECT DISTINCT ${keyList} FROM ${matched})`);
  const surplus = (await count(matched)) - updated;
  if (!request.force && shrinksTooMuch(updated + surplus, updated, request.maxShrink)) {
    throw new ExpectedError(
      `${key.join(', ')} does not identify the rows of ${request.table}: ${counted(updated + surplus, 'row')} would become ${updated}, so nothing was loaded. Add the missing columns to --key. If the rows are versions of each other, pass --max-shrink 100%`,
      1,
    );
  }
  if (surplus > 0) notices.push(duplicateKeysReplacedNotice({ surplus }));
  step(`writing ${request.table}`, 'statement');
  if (upsert) return { change: await upsert.write({ add, streaming: true }), rows, updated };
  const unchanged = `(FROM ${rewritten} o ANTI JOIN ${keys} USING (${keyList}))`;
  const data = await streamDataFiles(deps, table, union([unchanged, add]));
  return { change: { table, replace: 'all', with: data }, rows, updated };
};
