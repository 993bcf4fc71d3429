import { cpfPattern } from '../../../shared/cpf-mentions.ts';
import { declaredSource } from '../../iceberg/governance.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import { loadTable } from '../../iceberg/tables.ts';
import { failingRowsTable } from '../../layouts/layouts.ts';
import { rawKindOf, sideTableOf } from '../../layouts/side-tables.ts';
import { expireSnapshots } from '../../maintenance/expire.ts';
import { hasRemovedRows } from '../../maintenance/remove-rows.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { ownSubjects } from '../links/graph.ts';
import { type RowSearch, silversOf } from '../links/linked-rows.ts';
import type { LakeRemainder } from './contract.ts';
import {
  combined,
  eraseTable,
  isInEarlierSnapshots,
  isKeptOnGround,
  pinsOf,
  type TableOutcome,
} from './erase-table.ts';
import { erasedVersionsSql } from './history.ts';
import type { InventoryTable } from './inventory.ts';
import { codesIn } from './matching.ts';
import { anyOf, rowMentionSql } from './mentions.ts';
import { type Plan, planOf } from './plan.ts';
import { remainingRows } from './remainders.ts';
import { erasedSlice } from './responses.ts';
import { rememberTable } from './returns/remember.ts';
import { holdsOnCopies, isHeld } from './rules.ts';
import { withGroundsOf, withKeptGround } from './sources.ts';
import { declaredSubjects } from './subjects.ts';
import { eraseVersions } from './versions.ts';
import { type Done, sourcesOf, type Walk } from './walk.ts';

/** Returns a builder of the SQL condition for a table's rows with the person's CPF or codes. */
const searchIn = async ({ codeSearchIn, request }: Walk, table: string): Promise<RowSearch> => {
  const hasCode = await codeSearchIn(table);
  return (plan) => anyOf([rowMentionSql(plan, request.cpf), hasCode(plan)]);
};

/**
 * Expires the snapshots from which a rollback or time travel could recover the person's data. Returns whether
 * there were any.
 */
const expireEarlier = async (
  walk: Walk,
  { name, policy, table }: GovernedTable,
  { files, left }: TableOutcome,
): Promise<boolean> => {
  const { deps, request } = walk;
  // After `lastro table delete`, check old snapshots even if some of the person's rows are retained. Otherwise,
  // `undelete` could restore rows that should have been erased.
  const isKept = (left.length > 0 && !hasRemovedRows(table)) || isHeld(policy, request);
  if (
    files === 0 &&
    (isKept ||
      !(await isInEarlierSnapshots(deps, await loadTable(deps.lake, name), await searchIn(walk, name))))
  )
    return false;
  if (!request.dryRun && !request.keepsSnapshots)
    await expireSnapshots(deps.lake, name, {
      olderThan: new Date(8.64e15),
      keepLast: 1,
      ignoreMainRetention: true,
    });
  return true;
};

/**
 * Erases, from a silver table and the tables that copy its rows, the versions of the person's rows that lack
 * a CPF. Records each table's outcome in `walk.versions`.
 */
const eraseVersionsOf = async (
  walk: Walk,
  { name, policy, table }: GovernedTable,
  { rule, subjects = [] }: Plan,
): Promise<void> => {
  const { deps, request, tables, versions } = walk;
  if (!rule || subjects.length === 0) return;
  const { stream } = declaredSource(table.metadata.properties);
  const isShared = (stream === undefined ? [] : silversOf(walk, `bronze.${stream}`)).some(
    (other) => declaredSubjects(other.policy, currentSchema(other.table.metadata)).length === 0,
  );
  const held = { ...request, keepsRaw: isShared || isHeld(policy, request) };
  for await (const [governed, outcome] of eraseVersions(deps, held, tables, {
    name,
    subjects,
    rule,
    searchIn: (each) => searchIn(walk, each),
  })) {
    versions.set(governed.name, combined(versions.get(governed.name), outcome));
    if (outcome.files > 0) await expireEarlier(walk, governed, outcome);
  }
};

/**
 * Redacts the person's CPF and codes from a pipeline's recorded request parameters, so that a rebuild
 * cannot restore them.
 */
const eraseSlices = async (walk: Walk, bronze: string): Promise<void> => {
  const { request } = walk;
  const codeParameters = silversOf(walk, bronze).flatMap((silver) => {
    const { slices = {} } = declaredSource(silver.table.metadata.properties);
    const links = ownSubjects(silver).filter(({ column }) => column in slices);
    return links.flatMap(({ column, target }) =>
      codesIn(request, target).map((code) => `${slices[column]}=${code}`),
    );
  });

  await request.captures?.replaceParameters(bronze.slice('bronze.'.length), {
    pattern: cpfPattern(request.cpf),
    pairs: codeParameters,
    replacement: erasedSlice,
  });
};

const remainingIn = async (
  walk: Walk,
  governed: GovernedTable,
  plan: Plan,
  outcome: TableOutcome,
): Promise<LakeRemainder[]> => {
  const { name, table } = governed;
  const remaining = await remainingRows(walk, governed, plan, outcome);

  for (const pin of await pinsOf(walk.deps, table, await searchIn(walk, name))) {
    remaining.push({ table: name, columns: [], until: null, ...pin, ground: 'pinned' });
  }
  return remaining;
};

/** Erases the person from one table, after its sources, and says what stays. */
export const visitTable = async (walk: Walk, governed: InventoryTable): Promise<Done> => {
  const { deps, request, tables, visited, person } = walk;
  const {
    name,
    policy,
    table: { metadata },
  } = governed;
  const schema = currentSchema(metadata);

  // Erase the silver tables first, because that step may edit this bronze table's responses.
  if (rawKindOf(governed.table) === 'responses')
    for (const silver of silversOf(walk, name)) await walk.visit(silver.name);
  const sought = await searchIn(walk, name);
  const plan = await planOf(walk, governed, (await walk.codeSearchIn(name))({ schema }));
  const { rule, subjects = [] } = plan;
  const hasVersions = rule && tables.has(`${name}_historico`) && subjects.some(({ retain }) => retain);
  const erasedVersions = hasVersions ? await erasedVersionsSql(deps, governed.table, rule) : 'false';

  if (person)
    await rememberTable(deps, { ...person, codes: request.codes }, governed, {
      rule,
      sought,
      captures: request.captures,
      isNameOf: walk.isNameOf,
    });
  await eraseVersionsOf(walk, governed, plan);
  const own = await eraseTable(deps, name, rule, request, sought);
  if (rule?.edit && !request.dryRun) await eraseSlices(walk, name);
  const outcome = combined(walk.versions.get(name), own);

  const sources = sourcesOf(walk, governed).flatMap((source) => visited.get(source) ?? []);
  const isSide = name === failingRowsTable || sideTableOf(name, metadata.properties) !== undefined;
  // A model that has rows which were erased from its source awaits a rebuild, whatever else is held.
  const holding = sources.filter((source) => isSide || source.rows === 0);
  const left = rule
    ? withKeptGround(isSide ? sources : [], outcome.left)
    : withGroundsOf(holding, outcome.left);

  const isExpiring = rule !== undefined && (await expireEarlier(walk, governed, outcome));
  const isUnlisted = !rule && left.length === 0 && !walk.builtIn.has(name);
  const isInSnapshots =
    isUnlisted && (await isInEarlierSnapshots(deps, await loadTable(deps.lake, name), sought));

  return {
    ...outcome,
    left,
    schema,
    subjects,
    // Under a legal hold, rejected rows and raw API responses are kept, because it is unknown which bank
    // department (area) they belong to.
    isClear: subjects.length > 0 && left.every(isKeptOnGround) && !isHeld(policy, request),
    erasedAt: Math.max(walk.erasedAtIn(name), ...sources.map(({ erasedAt }) => erasedAt)),
    holds: [
      ...left.flatMap(({ holds = [] }) => holds),
      ...(subjects.length > 0 ? holdsOnCopies(policy, request) : []),
    ],
    erasedVersions,
    layout: declaredSource(metadata.properties),
    remaining: await remainingIn(walk, governed, plan, { ...outcome, left }),
    isExpiring,
    isInSnapshots,
    isUnlinked: isUnlisted && !governed.hasCpfs && !isSide && sources.length === 0,
  };
};
