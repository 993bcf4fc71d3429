/** Lists why a table still has a person after their erasure. */

import { recordedLineages, savedAtProperty } from '../../lineage/lineage.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { ownSubjects } from '../links/graph.ts';
import { retainingTables, routesOfTable } from '../links/retention-routes.ts';
import type { LakeRemainder } from './contract.ts';
import { isKeptOnGround, type TableOutcome } from './erase-table.ts';
import { awaitsBuild, keylessSources, staleThroughModels } from './keyless-models.ts';
import type { Plan } from './plan.ts';
import { predatesErasure } from './sources.ts';
import { sourcesOf, type Walk } from './walk.ts';

/** Whether a SQL model has read rows of the person that its sources have lost, or are about to lose. */
const hasReadErasedRows = async (walk: Walk, model: GovernedTable): Promise<boolean> => {
  for (const name of sourcesOf(walk, model)) {
    const source = walk.visited.get(name);
    if (!source) continue;

    if (source.rows > 0 || source.remaining.some(awaitsBuild)) return true;
    if (await predatesErasure(walk.deps, model.name, name, source.erasedAt)) return true;
  }
  return false;
};

/** Returns the reasons for which a model's sources keep the person, and so the model may after its next build. */
const groundsOfSources = (
  walk: Walk,
  model: GovernedTable,
  sources = sourcesOf(walk, model),
): LakeRemainder[] => {
  const inSources = sources
    .flatMap((name) => walk.visited.get(name)?.remaining ?? [])
    .filter((each) => !isKeptOnGround(each));

  return (['retention', 'legal_hold', 'undeclared'] as const).flatMap((ground) => {
    const same = inSources.filter((each) => each.ground === ground);
    if (same.length === 0) return [];

    const ends = same.map(({ until }) => until);
    const until = ends.includes(null) ? null : (ends.sort().at(-1) ?? null);
    const holds = [...new Set(same.flatMap((each) => each.holds ?? []))];
    return {
      table: model.name,
      ground,
      rows: 0,
      columns: [],
      ref: null,
      until,
      ...(holds.length > 0 && { holds }),
    };
  });
};

/** Returns why a model keeps personal columns that it took without a CPF or code, and which no search can find. */
const keptWithoutKey = (walk: Walk, model: GovernedTable): LakeRemainder[] => {
  const sources = keylessSources(walk, model);
  const inSources = sources.flatMap((name) => walk.visited.get(name)?.remaining ?? []);
  const declaredGrounds = new Set(inSources.flatMap(({ keptOn }) => keptOn ?? []));
  const unsearched = { table: model.name, rows: 0, columns: [], ref: null, until: null };

  // Undeclared rows may only mention the person. They count if the CPF's column states a ground, or a model passes them on.
  const hasTheirRows = ({ table, ground, rows, columns }: LakeRemainder): boolean => {
    const personal = walk.tables.get(table)?.policy.personal;
    return (
      ground === 'undeclared' &&
      (rows === 0 || columns.some((column) => personal?.get(column.toLowerCase())?.ground))
    );
  };
  const hasUnerasedRows = inSources.some((each) => !walk.builtIn.has(each.table) && hasTheirRows(each));

  return [
    ...groundsOfSources(walk, model, sources).filter(
      ({ ground }) => ground !== 'undeclared' || hasUnerasedRows,
    ),
    ...[...declaredGrounds].map((keptOn): LakeRemainder => ({ ...unsearched, ground: 'undeclared', keptOn })),
  ];
};

/** Names the tables from which a model's remainder takes its retention period or its declared ground. */
const withKeptSources = (walk: Walk, model: GovernedTable, remainder: LakeRemainder): LakeRemainder => {
  const { ground, keptOn, rows } = remainder;
  const isKept = ground === 'retention' || isKeptOnGround(remainder);
  const hasOwnGround = rows > 0 && ownSubjects(model).length > 0;
  if (!isKept || hasOwnGround) return remainder;

  const tables = sourcesOf(walk, model)
    .flatMap((name) => walk.visited.get(name)?.remaining ?? [])
    .filter((each) => (keptOn ? each.keptOn === keptOn : each.ground === ground))
    .flatMap(({ table, derivedFrom }) => derivedFrom ?? [table]);
  return tables.length > 0 ? { ...remainder, derivedFrom: [...new Set(tables)] } : remainder;
};

const remainingInModel = async (
  walk: Walk,
  model: GovernedTable,
  matched: readonly LakeRemainder[],
): Promise<LakeRemainder[]> => {
  const found = matched.length > 0 ? matched : keptWithoutKey(walk, model);
  if (found.every(isKeptOnGround)) return [...found];

  const isSavedResult = savedAtProperty in model.table.metadata.properties;
  const isOutdated = !isSavedResult && (await hasReadErasedRows(walk, model));
  const remaining = found.map((each): LakeRemainder => {
    const hasOnlyCode = each.ground === 'undeclared' && each.rows > 0 && each.columns.length === 0;
    const mayBeErased = isOutdated && each.ground !== 'deleted_rows' && !isKeptOnGround(each);
    return hasOnlyCode || mayBeErased ? { ...each, ground: 'rebuild', until: null } : each;
  });

  return remaining.some(awaitsBuild) ? [...remaining, ...groundsOfSources(walk, model)] : remaining;
};

/** Returns what stays in a table's current rows. Call it once the table's sources are visited. */
export const remainingRows = async (
  walk: Walk,
  governed: GovernedTable,
  { stale = [], computed = [], subjects = [] }: Plan,
  { files, left }: TableOutcome,
): Promise<LakeRemainder[]> => {
  const { name, table } = governed;
  const keptWith = subjects.some(({ retain }) => retain)
    ? []
    : retainingTables(routesOfTable(walk, governed));
  const found = left.map((each): LakeRemainder => {
    const isKeptByLink = each.ground === 'retention' && keptWith.length > 0;
    return { table: name, ref: null, ...each, ...(isKeptByLink && { keptWith }) };
  });

  const isModel = recordedLineages(table.metadata.properties).length > 0;
  const remaining = isModel
    ? (await remainingInModel(walk, governed, found)).map((each) => withKeptSources(walk, governed, each))
    : found;

  const inherited = isModel ? await staleThroughModels(walk, governed) : [];
  const columns = [...new Set([...stale, ...(files === 0 ? computed : []), ...inherited])];
  if (columns.length === 0 || remaining.some(awaitsBuild)) return remaining;
  return [...remaining, { table: name, ground: 'rebuild', rows: 0, columns, until: null, ref: null }];
};
