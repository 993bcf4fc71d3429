/** Says what depends on a table that no definition builds, and what to do about it. */

import { dependentModels } from '../../lake/lake.ts';
import { pipelineTables } from '../../pipelines/pipelines.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { publishedTablesSql } from '../behind.ts';
import { consolidationOwner, pipelineOwning } from './declared.ts';
import type { RemovedTable } from './removed.ts';

export type Removal = {
  readonly table: string;
  /** The tables that are derived from it, directly or not. */
  readonly downstream: readonly string[];
  /** The publications of it, or of a downstream table. */
  readonly publications: readonly string[];
  /** Sentences about what only this table may have. A derived table has none. */
  readonly losses: readonly string[];
  readonly dropCommand: string;
  readonly keepCommand: string;
};

const lossesOf = (table: string, owner: string): string[] => {
  const name = owner === consolidationOwner ? table : pipelineOwning(owner);
  return name === undefined
    ? []
    : [`It may be the only copy of its data. If you renamed it: lastro rename ${name} NEW_NAME.`];
};

const removalOf = async (db: Db, { table, owner }: RemovedTable): Promise<Removal> => {
  const pipeline = pipelineOwning(owner);
  const tables = pipeline === undefined ? [table] : pipelineTables(pipeline);
  const derived = await Array.fromAsync(tables, (each) => dependentModels(db, each));
  const downstream = [...new Set(derived.flat())].sort();

  const { rows } = await db.query<{ name: string }>(
    `SELECT DISTINCT name FROM (${publishedTablesSql}) p WHERE source = ANY ($1) ORDER BY 1`,
    [[...tables, ...downstream]],
  );
  return {
    table,
    downstream,
    publications: rows.map(({ name }) => name),
    losses: lossesOf(table, owner),
    dropCommand:
      pipeline === undefined
        ? `lastro table drop ${table} --yes --force`
        : `lastro pipeline drop ${pipeline} --yes`,
    keepCommand: `lastro table keep ${table}`,
  };
};

/**
 * Describes the removed tables in an order in which they can be dropped: each after its downstream tables. One that a
 * new definition takes over is left out.
 */
export const describeRemovals = async (db: Db, removed: readonly RemovedTable[]): Promise<Removal[]> => {
  const undeclared = removed.filter(({ isRedeclared }) => !isRedeclared);
  const removals = await Array.fromAsync(undeclared, (each) => removalOf(db, each));
  return removals.sort((one, other) => one.downstream.length - other.downstream.length);
};

/** The sentences that follow the name of a removed table. */
export const removalAdvice = ({
  downstream,
  publications,
  losses,
  dropCommand,
  keepCommand,
}: Removal): string[] => [
  ...losses,
  ...(downstream.length > 0 ? [`Downstream tables: ${downstream.join(', ')}.`] : []),
  ...(publications.length > 0 ? [`Publications: ${publications.join(', ')}.`] : []),
  `To drop it${downstream.length > 0 ? ' once no table reads it' : ''}, run \`${dropCommand}\`. To keep it, run \`${keepCommand}\`.`,
];

const definitionRemovedNotice = defineNotice({
  code: 'transforms.definition_removed',
  harmlessBecause: 'The user removed the definition, and the table keeps its rows until they drop it.',
  message: ({ table, advice }: { table: string; advice: readonly string[] }) =>
    [`${table} is no longer refreshed, because its definition was removed.`, ...advice].join(' '),
});

export const removalNotice = (removal: Removal): Notice =>
  definitionRemovedNotice({ table: removal.table, advice: removalAdvice(removal) });
