/** Makes a parent that arrives again replace all its rows, by adding a deletion for each row that it has lost. */
import { findByKey, findTable } from '../../../../lake/lake.ts';
import { ExpectedError } from '../../../../platform/errors.ts';
import { sourceFields } from '../../../definition/column-rules.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import type { CaptureSet } from '../../../extract/capture-sets.ts';
import { silverTable } from '../../../schema/silver-tables.ts';
import { count, fill, list, type Relation, view } from '../../workspace.ts';
import { removeDuplicates } from '../duplicates.ts';
import type { Lines, SilverDeps } from '../lines.ts';
import type { OrderedLines } from '../order/order-lines.ts';
import { type Arrivals, requestArrivals } from './arrivals.ts';
import { dropOutdatedRecords } from './outdated-records.ts';
import { namesOf, type Parents } from './parents.ts';

/** The incoming rows as the merge takes them: one for each key and fetch time, in the source's order. */
export type SelectedLines = OrderedLines &
  Pick<Lines, 'lines' | 'hasDistinctKeys'> & {
    readonly repeatedKeys: Relation<'repeated_keys'>;
    readonly duplicates: number;
  };

type Scope = { readonly sets: readonly CaptureSet[]; readonly rebuild: boolean };

/** Above the id of every record, and below those of a backfill's removals. */
const firstLine = 2n ** 61n;

/** Returns a relation with the key and parent of each row that the arriving parents have in silver. */
const storedRows = async (
  deps: SilverDeps,
  { name, silver }: Pipeline,
  { parentKey, whole }: { parentKey: readonly string[]; whole: string },
): Promise<string | undefined> => {
  const table = await findTable(deps.lake, silverTable(name));
  if (!table) {
    return undefined;
  }

  const values = [...new Set([...silver.key, ...parentKey])];
  const columns = [...values, 'valido_desde'];
  await using rows = await findByKey(deps, table, { key: parentKey, keys: whole, columns });
  return await fill(
    deps.session,
    'stored_children',
    `SELECT ${list(values)}, valido_desde AS _seen_at, valido_desde AS _whole_at, false AS _deletes FROM ${rows.matched}`,
  );
};

/** A row is removed at its parent's next arrival, unless it is seen again by then, under that parent or another. */
const lostRowsSql = (
  { key, parentKey }: { key: readonly string[]; parentKey: readonly string[] },
  { whole, joinToLines }: Arrivals,
  { lines, stored }: { lines: string; stored: string | undefined },
): string => {
  const values = [...new Set([...key, ...parentKey])];
  const incoming = `SELECT ${list(values, 'l')}, l._seen_at, coalesce(a._seen_at, l._seen_at) AS _whole_at, l._deletes
    FROM ${lines} l ${joinToLines}`;
  const seen = `SELECT *, lead(_seen_at) OVER (PARTITION BY ${list(key)} ORDER BY _seen_at) AS _again_at
    FROM (${incoming} ${stored ? `UNION ALL FROM ${stored}` : ''})`;

  return `SELECT ${list(values, 's')}, a.captura_id, a._set, a._seen_at
    FROM (${seen}) s ASOF JOIN ${whole} a ON (${list(parentKey, 's')}) = (${list(parentKey, 'a')}) AND s._whole_at < a._seen_at
    WHERE NOT s._deletes AND (s._again_at IS NULL OR s._again_at > a._seen_at)`;
};

/** An API that omits empty lists may empty a few parents in a run in which no record has the list. */
const maxEmptiedParents = 3;

/** @throws ExpectedError if no record has its list any more, as happens when the API renames it */
const requireList = async (
  { session }: SilverDeps,
  { name, silver }: Pipeline,
  { read, lost, parentKey }: { read: Lines; lost: string; parentKey: readonly string[] },
): Promise<void> => {
  const absent = [...read.fieldAbsences].filter(([, records]) => records >= read.count);
  if (absent.length === 0 || (await count(session, read.selected)) > 0) {
    return;
  }

  const emptied = await count(session, `(SELECT DISTINCT ${list(parentKey)} FROM ${lost})`);
  if (emptied > maxEmptiedParents) {
    const fields = absent.flatMap(([column]) => sourceFields(silver, column).slice(0, 1));
    throw new ExpectedError(
      `${name}: no record has ${fields.map((field) => `"${field}"`).join(' or ')}, so ${emptied} parents would lose all their rows. Nothing was merged.\n` +
        `  If the field was renamed, declare from: ['NEW_NAME', '${fields[0]}']\n` +
        `  If they have no rows any more: lastro pipeline run ${name} --rebuild`,
      1,
    );
  }
};

/** Selects the incoming rows of a pipeline with `silver.parentKey`, and adds the deletions that their parents imply. */
export const replaceRowsOfParents = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  parents: Parents,
  { read, sets, rebuild }: Scope & { readonly read: Lines },
): Promise<SelectedLines> => {
  const { session } = deps;
  const { key } = pipeline.silver;
  const parentKey = namesOf(parents.key);

  const records =
    parents.arriveAs === 'record'
      ? await dropOutdatedRecords(deps, pipeline, parents, { read, sets, rebuild })
      : undefined;
  const { duplicates, repeatedKeys } = await removeDuplicates(session, pipeline, read);
  const arrivals = records?.arrivals ?? (await requestArrivals(deps, pipeline, parents, { ...read, sets }));

  const stored = rebuild ? undefined : await storedRows(deps, pipeline, { parentKey, whole: arrivals.whole });
  const lost = await fill(
    session,
    'lost_children',
    lostRowsSql({ key, parentKey }, arrivals, { ...read, stored }),
  );
  if (records && !rebuild) {
    await requireList(deps, pipeline, { read, lost, parentKey });
  }
  await session.connection.run(
    `INSERT INTO ${repeatedKeys} SELECT ${list(key)} FROM ${lost} EXCEPT FROM ${repeatedKeys}`,
  );

  const removals = `SELECT *, 0 AS posicao, ${firstLine} + rowid AS _line, _line AS _registro, false AS _copy, true AS _deletes FROM ${lost}`;
  const lines = await view(session, 'lines', `FROM ${read.lines} UNION ALL BY NAME (${removals})`, 'parent_');
  return {
    lines,
    hasDistinctKeys: false,
    repeatedKeys,
    duplicates: duplicates + (records?.dropped ?? 0),
    ordered: await view(
      session,
      'ordered',
      `SELECT *, _seen_at AS _since, 0::BIGINT AS _order FROM ${lines}`,
    ),
    deletions: records?.deletions,
  };
};
