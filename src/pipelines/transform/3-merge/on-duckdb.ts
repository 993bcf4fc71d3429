import {
  type Change,
  countAll,
  currentSchema,
  duckType,
  fileColumn,
  findTable,
  openUpsert,
  planFiles,
  rowColumn,
  rowsIn,
  scan,
  type Table,
  writeDataFiles,
} from '../../../lake/lake.ts';
import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { type SilverTables, silverTable } from '../../schema/silver-tables.ts';
import type { ReadDeps } from '../../table-files.ts';
import { count, countEach, fill, list } from '../workspace.ts';
import { adoptFiles } from './adopt-files.ts';
import type { Merge, MergeInput } from './merge.ts';
import { countConditions, currentSql, historySql, sameKey, versionsSql } from './versions-sql.ts';

/**
 * A Parquet file of incoming rows with fewer rows than this does not become a silver data file as it is. Its
 * rows are combined with the small data files that the merge rewrites.
 */
const minAdoptedRows = 20_000;

/**
 * Merges in this process, at a cost proportional to the change. Only the files that may contain one of the
 * keys are read. Versions are computed from key, hash and position alone; a row's other columns are joined
 * afterwards, if it changed.
 */
export const mergeOnDuckDb = async (
  deps: ReadDeps,
  pipeline: Pipeline,
  input: MergeInput,
): Promise<Merge> => {
  const { session } = deps;
  const { key } = pipeline.silver;
  const { lines, absences, rebuild } = input;
  const columns = input.columns.map(({ name }) => name);
  await using held = new AsyncDisposableStack();
  const table = rebuild ? null : await findTable(deps.lake, silverTable(pipeline.name));
  const old = table ? await oldRows(deps, table, key, input, held) : undefined;
  const contested = await fill(
    session,
    'contested',
    `SELECT ${list(key)}, _line, hash_linha, _seen_at, _since, _order, _deletes FROM ${input.ordered} AS ${lines} ${old ? '' : `WHERE ${contestedSql(key, input)}`}`,
  );
  // A stored row is identified by its file and position.
  const place = `(${fileColumn}::BIGINT << 40) + ${rowColumn}`;
  const current = old && `(SELECT ${place} AS _line, * FROM ${old.relation})`;
  const keyed = await fill(
    session,
    'keyed_versions',
    versionsSql({ columns: [...key, '_line'], key, seen: contested, current, absences, provenance: false }),
  );
  const own = list([...columns, 'hash_linha', 'captura_id', 'posicao'], 'r');
  const state = 'v.valido_desde, v._stored, v.valido_ate, v._removed';
  const ended =
    old &&
    (await fill(
      session,
      'ended',
      `SELECT ${own}, ${state}, ${fileColumn}, ${rowColumn} FROM ${old.relation} r JOIN ${keyed} v ON v._stored AND v._line = ${place}`,
    ));
  const uncontested = `${lines} r ANTI JOIN ${contested} USING (_line)`;
  const decided = `SELECT ${own}, ${state}, r._line FROM ${lines} r JOIN ${keyed} v ON NOT v._stored AND v._line = r._line`;
  const begun = old
    ? decided
    : `${decided} UNION ALL SELECT ${own}, _seen_at, false, NULL, NULL, _line FROM ${uncontested}`;
  const withEnded = (rows: string): string =>
    `(SELECT * EXCLUDE (_line) FROM (${rows})${ended ? ` UNION ALL SELECT * EXCLUDE (${fileColumn}, ${rowColumn}) FROM ${ended}` : ''})`;
  const fresh = (where = 'true'): string =>
    `(${currentSql(`(SELECT * FROM (${begun}) WHERE ${where})`, columns)})`;
  const found = await countEach(session, keyed, { ...countConditions, current: 'valido_ate IS NULL' });
  const alone = old ? 0 : await count(session, uncontested);
  const counts = { added: found.added + alone, restated: found.restated, removed: found.removed };
  const kept = held.move();
  const whole = async (of: Table): Promise<string> => kept.use(await scan(deps, of)).relation;

  const write = async (tables: SilverTables): Promise<Change[]> => {
    const losers = `SELECT _line FROM ${input.dropped} UNION ALL SELECT _line FROM ${contested} c WHERE NOT EXISTS (
      SELECT 1 FROM ${keyed} v WHERE NOT v._stored AND v._line = c._line AND v.valido_ate IS NULL AND v.valido_desde = c._seen_at)`;
    const adopted = await adoptFiles(
      deps,
      tables.current,
      { ...input, key },
      { losers, minRows: old ? minAdoptedRows : 1 },
    );
    const add =
      rowsIn(adopted.files) === found.current + alone ? fresh('false') : fresh(`NOT ${adopted.isStored}`);
    const rows =
      old && ended
        ? await old.write({ table: tables.current, remove: ended, add })
        : { replace: rebuild ? ('all' as const) : [], with: await writeDataFiles(deps, tables.current, add) };
    const { history } = tables;
    const closed =
      counts.restated + counts.removed > 0
        ? await writeDataFiles(deps, history, `(${historySql(withEnded(decided), columns)})`)
        : [];
    // Commit against the table snapshot that the merge read, so that a compaction since then causes a
    // conflict.
    return [
      { table: table ?? tables.current, replace: rows.replace, with: [...adopted.files, ...rows.with] },
      rebuild ? { table: history, replace: 'all', with: closed } : { table: history, append: closed },
    ];
  };
  return {
    counts,
    rowsBefore: async () => (table ? countAll(deps, await planFiles(deps.lake, table)) : 0),
    versions: async () => withEnded(begun),
    rows: async () => {
      if (!table) return fresh();
      const untouched = ended ? ` ANTI JOIN ${ended} e ON ${sameKey(key, 'e', 'c')}` : '';
      return `(SELECT * FROM ${fresh()} UNION ALL BY NAME SELECT * FROM ${await whole(table)} c${untouched})`;
    },
    write,
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
};

/**
 * Returns a SQL condition for the incoming rows that other incoming data may replace or delete, assuming that
 * silver has none of the keys. Every other row is its key's only version, so a first load need not sort it.
 */
const contestedSql = (
  key: readonly string[],
  { lines, repeatedKeys, hasDistinctKeys, absences }: MergeInput,
): string =>
  [
    '_deletes',
    ...(hasDistinctKeys
      ? []
      : ['_copy', `EXISTS (SELECT 1 FROM ${repeatedKeys} k WHERE ${sameKey(key, 'k', lines)})`]),
    // A row also needs sorting if the merge has a full list other than the one that the row came from: that
    // list may lack the row's key, which deletes the row.
    ...(absences?.instants ?? []).slice(0, 2).map(({ mark }) => `_set <> ${quoteText(mark)}`),
  ].join(' OR ');

/**
 * Returns the silver rows that the merge may replace or delete, with nulls for columns that the table does
 * not have yet. Undefined if there are none.
 */
const oldRows = async (
  deps: ReadDeps,
  table: Table,
  key: readonly string[],
  { lines, columns, absences }: MergeInput,
  held: AsyncDisposableStack,
) => {
  // A full list or a truncation may delete any row.
  const upsert = held.use(await openUpsert(deps, table, { key, keys: absences ? 'all' : lines }));
  if ((await count(deps.session, `(SELECT 1 FROM ${upsert.matched} LIMIT 1)`)) === 0) return undefined;
  const { fields } = currentSchema(table.metadata);
  const nulls = columns
    .filter(({ name }) => !fields.some((field) => field.name === name))
    .map(({ name, type }) => `, NULL::${duckType(type)} AS ${quoteName(name)}`);
  return { relation: `(SELECT *${nulls.join('')} FROM ${upsert.matched})`, write: upsert.write };
};
