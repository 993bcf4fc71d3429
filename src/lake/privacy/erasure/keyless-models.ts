/** No search finds personal columns that a SQL model took without a CPF or code, so they are followed by lineage. */

import { factsOf, type GovernedTable, lineagesOf } from '../../policies/decide.ts';
import { copiedSubjects } from '../links/graph.ts';
import type { LakeRemainder } from './contract.ts';
import { isKeptOnGround } from './erase-table.ts';
import { derivedColumns } from './rules.ts';
import { predatesErasure } from './sources.ts';
import { sourcesOf, type Walk } from './walk.ts';

export const awaitsBuild = (remainder: LakeRemainder): boolean =>
  remainder.ground === 'rebuild' && !isKeptOnGround(remainder);

/** Returns a model's columns that derive from these columns of a source. `*` stands for columns that were not traced. */
const takenColumns = (
  walk: Walk,
  model: GovernedTable,
  source: string,
  columns: readonly string[],
): string[] => {
  const [lineage] = lineagesOf(walk.deps.policies, model.name, factsOf(model.table));
  if (!lineage) return [];

  return lineage.unknown || columns.includes('*') ? ['*'] : derivedColumns(lineage, source, columns);
};

const personalColumns = ({ tables, visited }: Walk, table: string): string[] => [
  ...(tables.get(table)?.policy.personal.keys() ?? []),
  ...(visited.get(table)?.subjects.flatMap(({ own }) => own) ?? []),
];

/** Returns the tables from which a model takes personal columns, but no CPF or code. */
export const keylessSources = (walk: Walk, model: GovernedTable): string[] => {
  const searched = copiedSubjects(walk, model).flatMap(({ sources }) => sources);

  return sourcesOf(walk, model).filter(
    (source) =>
      !searched.includes(source) &&
      takenColumns(walk, model, source, personalColumns(walk, source)).length > 0,
  );
};

/** Whether a model was last built before the person was erased from a table behind the keyless model `source`. */
const predatesErasureBehind = async (walk: Walk, model: string, source: string): Promise<boolean> => {
  // A Set's iterator also visits the names that the loop adds.
  const names = new Set([source]);
  for (const name of names) {
    const [governed, done] = [walk.tables.get(name), walk.visited.get(name)];
    if (!governed || !done) continue;

    if (done.subjects.length === 0) {
      for (const behind of keylessSources(walk, governed)) names.add(behind);
    } else if (name !== source && (await predatesErasure(walk.deps, model, name, done.erasedAt))) {
      return true;
    }
  }
  return false;
};

/** Returns a model's columns with erased values that it read from other models. Call it once those are visited. */
export const staleThroughModels = async (walk: Walk, model: GovernedTable): Promise<string[]> => {
  const keyless = keylessSources(walk, model);
  const stale: string[] = [];

  for (const source of sourcesOf(walk, model)) {
    const awaited = walk.visited.get(source)?.remaining.filter(awaitsBuild) ?? [];
    const unsearchable = awaited.flatMap(({ rows, columns }) => (rows === 0 ? columns : []));
    const hasErasedRows =
      keyless.includes(source) &&
      (awaited.length > 0 || (await predatesErasureBehind(walk, model.name, source)));

    if (hasErasedRows) unsearchable.push(...personalColumns(walk, source));
    if (unsearchable.length > 0) stale.push(...takenColumns(walk, model, source, unsearchable));
  }
  return stale;
};
