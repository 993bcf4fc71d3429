import { quoteText } from '../../platform/duckdb/session.ts';
import { readErasedPeople, readErasureTimes } from '../../platform/privacy/suppressions.ts';
import { cpfPattern } from '../../shared/cpf-mentions.ts';
import { declaredSource, type SourceLayout } from '../iceberg/governance.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import { loadTable } from '../iceberg/tables.ts';
import { originOf } from '../lineage/lineage.ts';
import { expireSnapshots } from '../maintenance/expire.ts';
import { factsOf, type GovernedTable, governedTables, lineagesOf } from '../policies/decide.ts';
import { isOrderList } from '../policies/order-list.ts';
import { builtInTables, type Policies } from '../policies/policies.ts';
import { rawSourcesOf, type SideTable, sideTableOf } from '../policies/side-tables.ts';
import { findInDropped } from './dropped.ts';
import {
  combined,
  type ErasureDeps,
  eraseTable,
  isInEarlierSnapshots,
  type Left,
  pinsOf,
  type TableOutcome,
  type TableRule,
} from './erase-table.ts';
import { erasedVersionsSql } from './history.ts';
import { anyOf, mentionSql, rowMentionSql } from './mentions.ts';
import { findPersonIds } from './person-ids.ts';
import { isOthersSql, type RawSource, rawRule } from './raw-rows.ts';
import { erasedSlice, personEdit } from './responses.ts';
import { rememberTable } from './returns/remember.ts';
import {
  declaredSubjects,
  deleteRule,
  derivedColumns,
  type ErasureRequest,
  failingRows,
  holdsOnCopies,
  inheritedSubjects,
  isHeld,
  type Subject,
  subjectRule,
} from './rules.ts';
import { predatesErasure, wasErasedWith, withHoldsOf } from './sources.ts';
import { eraseVersions } from './versions.ts';

export type LakeDeps = ErasureDeps & { readonly policies: Policies };

export type LakeRequest = ErasureRequest & {
  readonly dryRun: boolean;
  /**
   * The pseudonymous ids that stand for the person instead of the CPF. Rows that contain such an id are
   * reported, but not erased.
   */
  readonly personIds?: readonly string[];
  /**
   * Does not expire earlier snapshots: after a database restore, no lake file may be deleted until the
   * database is reconciled with the lake.
   */
  readonly keepsSnapshots?: boolean;
};

/**
 * A table that still contains the person's data. `ground` says why:
 * - `rebuild`: it has their data without their CPF, and must be rebuilt.
 * - `pinned`: the data is in the branch or tag `ref`.
 * - `source`: it is built from the table `ref`, which keeps the CPF.
 * - `dropped`: the data is in the files of a dropped table.
 * - `scored`: it has their pseudonymous id, as tables of batch scores do.
 */
export type LakeRemainder = Omit<Left, 'ground'> & {
  readonly table: string;
  readonly ground: Left['ground'] | 'pinned' | 'rebuild' | 'source' | 'dropped' | 'scored';
  readonly ref: string | null;
};

export type LakeErasure = {
  readonly erased: readonly { table: string; columns: readonly string[]; rows: number; files: number }[];
  readonly remaining: readonly LakeRemainder[];
  /** Tables that still hold the person's data in earlier snapshots or replaced files, until those expire. */
  readonly expiring: readonly string[];
  /** Tables without erasure settings that hold the person's data only in earlier snapshots. */
  readonly inSnapshots: readonly string[];
  /** The tables that the desk's next export erases. */
  readonly exported: readonly string[];
  /** Tables that lack the CPF and do not declare whose rows they are. They may know the person by a code. */
  readonly unlinked: readonly string[];
};

/**
 * The result of erasing a person from one table. `isClear`: the table has erasure settings and none of the
 * person's data remains, so tables that copy its rows may be erased too. `erasedVersions`: a SQL condition
 * for the erased rows' earlier versions in the history table.
 */
type Done = TableOutcome &
  RawSource & {
    readonly isClear: boolean;
    readonly erasedVersions: string;
    readonly layout: SourceLayout;
    /** When an earlier run may last have erased the person from it or its sources; see `readErasureTimes`. */
    readonly erasedAt: number;
    /** The legal holds that keep its copies from being erased. */
    readonly holds: readonly string[];
  };

type Walk = {
  readonly deps: LakeDeps;
  readonly request: LakeRequest;
  /**
   * Erases the person from a table and memoises the result. Returns undefined if the table does not exist.
   */
  readonly visit: (name: string) => Promise<Done | undefined>;
  readonly tables: ReadonlyMap<string, GovernedTable>;
  /** The outcome of erasing row versions that have no CPF, by table name. */
  readonly versions: Map<string, TableOutcome>;
};

type Plan = {
  readonly rule?: TableRule;
  readonly subjects?: readonly Subject[];
  readonly stale?: readonly string[];
  /**
   * A SQL model's columns that are derived from a CPF, and may hold the CPF itself or a hash of it. Unless
   * the erasure rule finds the person's rows, these columns are reported as needing a rebuild.
   */
  readonly computed?: readonly string[];
};

/**
 * Returns a table's erasure result if the person is gone from both the table and its history table. Only then
 * may the raw copies of its rows (quarantine, change and bronze tables) be erased.
 */
const clearedSource = async ({ visit }: Walk, name: string): Promise<Done | undefined> => {
  const [current, history] = [await visit(name), await visit(`${name}_historico`)];
  return current?.isClear && (history?.left.length ?? 0) === 0 ? current : undefined;
};

const isPipelineBronze = ({ fields }: Schema): boolean => fields.some(({ name }) => name === 'fatia');

const responsesRule = (
  source: RawSource & { readonly layout: SourceLayout },
  schema: Schema,
  request: ErasureRequest,
): TableRule => {
  const mentions = (...names: string[]): string =>
    anyOf(
      schema.fields.filter(({ name }) => names.includes(name)).map((field) => mentionSql(field, request.cpf)),
    );
  // The bronze table of a stream has one event per row, so whole rows can be deleted.
  if (!isPipelineBronze(schema)) return rawRule(schema, source, mentions('chave', 'documento'), request);
  return {
    ...deleteRule(mentions('corpo', 'fatia')),
    edit: personEdit(source.subjects, source.layout, request.cpf),
  };
};

/** The silver tables that are built from a bronze table. Any number of pipelines may read one stream. */
const silversOf = ({ tables }: Walk, bronze: string): GovernedTable[] => {
  const name = bronze.slice('bronze.'.length);
  return [...tables.values()].filter(
    ({ name: each, table }) =>
      each.startsWith('silver.') &&
      (declaredSource(table.metadata.properties).stream ?? each.slice('silver.'.length)) === name,
  );
};

/**
 * Returns the erasure rule for a quarantine, change or bronze table, provided the person is gone from every
 * table whose rows it copies.
 */
const sidePlan = async (walk: Walk, name: string, { of, kind }: SideTable, schema: Schema): Promise<Plan> => {
  const { request } = walk;
  const bronze = kind === 'responses' ? name : of;
  const isDeclared = (await walk.visit(of))?.subjects.length;
  const names =
    bronze.startsWith('bronze.') && !(kind === 'raw' && isDeclared)
      ? silversOf(walk, bronze).map((each) => each.name)
      : [of];
  const sources: Done[] = [];
  for (const each of names) {
    const source = await clearedSource(walk, each);
    if (!source) return {};
    sources.push(source);
  }
  const [first] = sources;
  if (!first) return {};
  const source = { ...first, subjects: sources.flatMap(({ subjects }) => subjects) };
  return {
    rule:
      kind === 'raw'
        ? rawRule(schema, source, rowMentionSql({ schema }, request.cpf), request)
        : responsesRule(source, schema, request),
  };
};

const modelPlan = async ({ deps, visit, versions }: Walk, { name, table }: GovernedTable): Promise<Plan> => {
  const [lineage] = lineagesOf(deps.policies, name, factsOf(table));
  const [subjects, stale, computed]: [Subject[], string[], string[]] = [[], [], []];
  for (const source of lineage?.tables ?? []) {
    const done = await visit(source);
    if (!lineage || !done?.isClear) continue;
    const inherited = inheritedSubjects(lineage, source, done.subjects);
    subjects.push(...inherited);
    const own = done.subjects.flatMap((subject) => subject.own);
    if (versions.get(source)?.rows)
      stale.push(...(lineage.unknown ? ['*'] : derivedColumns(lineage, source, own)));
    const origins = done.subjects.map(({ column }) => originOf(source, column));
    const isCopied = lineage.columns.some(({ copies }) => copies.some((origin) => origins.includes(origin)));
    if (isCopied || (done.rows === 0 && !(await predatesErasure(deps, name, source, done.erasedAt))))
      continue;
    const columns = lineage.unknown ? ['*'] : derivedColumns(lineage, source, own);
    if (inherited.length === 0) stale.push(...columns);
    else if (done.rows > 0 || !(await wasErasedWith(deps, name, source))) computed.push(...columns);
  }
  return { subjects, stale, computed };
};

/** The names of the tables whose rows a table copies or is built from. */
const sourcesOf = (walk: Walk, { name, table }: GovernedTable): readonly string[] => {
  const side = sideTableOf(name, table.metadata.properties);
  if (!side) {
    const [lineage] = lineagesOf(walk.deps.policies, name, factsOf(table));
    return lineage?.tables ?? rawSourcesOf(table.metadata.properties);
  }

  const names = side.kind === 'responses' ? silversOf(walk, name).map((each) => each.name) : [side.of];
  return names.flatMap((each) => [each, `${each}_historico`]);
};

const planOf = async (walk: Walk, governed: GovernedTable): Promise<Plan> => {
  const { name, table, policy } = governed;
  const { request } = walk;
  const schema = currentSchema(table.metadata);
  // Lastro's built-in tables are erased by the signature desk and the order archive, which apply their own
  // retention periods.
  if ((await builtInTables()).has(name)) return {};
  const declared = declaredSubjects(policy, schema);
  const side = sideTableOf(name, table.metadata.properties);
  if (declared.length === 0 && side && side.kind !== 'history') return sidePlan(walk, name, side, schema);
  // A stored API response also contains other people's records, so an erasure declared on the bronze table
  // must not delete the whole row.
  if (side?.kind === 'responses' && isPipelineBronze(schema)) return sidePlan(walk, name, side, schema);
  if (name === failingRows) {
    const cleared: string[] = [];
    for (const other of walk.tables.keys()) {
      const source = await clearedSource(walk, other);
      if (source)
        cleared.push(`(tabela = ${quoteText(other)} AND NOT ${isOthersSql(schema, source, request.cpf)})`);
    }
    return cleared.length === 0
      ? {}
      : { rule: deleteRule(`(${anyOf(cleared)} AND ${rowMentionSql({ schema }, request.cpf)})`) };
  }
  const { subjects: inherited = [], stale = [], computed = [] } = await modelPlan(walk, governed);
  const current = side?.kind === 'history' ? await walk.visit(side.of) : undefined;
  const subjects = [...declared, ...inherited];
  return subjects.length === 0
    ? { stale }
    : {
        subjects,
        stale,
        computed,
        rule: subjectRule(subjects, policy, schema, request, current?.erasedVersions),
      };
};

/**
 * Expires the snapshots from which a rollback or time travel could recover the person's data. Returns whether
 * there were any.
 */
const expireEarlier = async (
  { deps, request }: Walk,
  { name, policy }: GovernedTable,
  { files, left }: TableOutcome,
): Promise<boolean> => {
  const isKept = left.length > 0 || isHeld(policy, request);
  if (
    files === 0 &&
    (isKept || !(await isInEarlierSnapshots(deps, await loadTable(deps.lake, name), request.cpf)))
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
  for await (const [governed, outcome] of eraseVersions(deps, held, tables, { name, subjects, rule })) {
    versions.set(governed.name, combined(versions.get(governed.name), outcome));
    if (outcome.files > 0) await expireEarlier(walk, governed, outcome);
  }
};

/**
 * Removes the CPF from the request parameters that a pipeline recorded in `pipeline_captures`, from which a
 * rebuild would read it again.
 */
const eraseSlices = async ({ deps, request }: Walk, bronze: string): Promise<void> => {
  await deps.pool.query(
    `UPDATE pipeline_captures SET slice = (
       SELECT jsonb_object_agg(key, CASE WHEN value ~ $2 THEN $3 ELSE value END) FROM jsonb_each_text(slice))
     WHERE pipeline = $1 AND slice::text ~ $2`,
    [bronze.slice('bronze.'.length), cpfPattern(request.cpf), erasedSlice],
  );
};

/**
 * For a bronze table that still holds the CPF after an erasure, returns the silver tables built from it that
 * may contain the person's other fields without the CPF.
 */
const silversWithoutCpf = async (walk: Walk, bronze: string): Promise<LakeRemainder[]> => {
  const found: LakeRemainder[] = [];
  for (const { name } of silversOf(walk, bronze)) {
    const done = await walk.visit(name);
    if (done?.subjects.length === 0 && done.left.length === 0)
      found.push({ table: name, ground: 'source', ref: bronze, rows: 0, columns: [], until: null });
  }
  return found;
};

/**
 * Erases a person from the tables that have erasure settings, and from their history, quarantine, change,
 * bronze and SQL model tables. Searches all other tables, dropped ones too, for the CPF. Safe to repeat.
 */
export const eraseFromLake = async (deps: LakeDeps, request: LakeRequest): Promise<LakeErasure> => {
  const tables = new Map((await governedTables(deps.lake, deps.policies)).map((each) => [each.name, each]));
  const [erased, remaining, expiring]: [LakeErasure['erased'][number][], LakeRemainder[], string[]] = [
    [],
    [],
    [],
  ];
  const person = request.dryRun ? undefined : (await readErasedPeople(deps.lake.erasures)).find(request.cpf);
  const erasedAtIn = await readErasureTimes(deps.lake.erasures, request.cpf);
  const [inSnapshots, unlinked]: [string[], string[]] = [[], []];
  const orderLists = tables.values().filter(({ table }) => isOrderList(table.metadata.properties));
  const exported = ['gold.envelopes', ...orderLists.map(({ name }) => name)];
  const builtIn = new Set([...(await builtInTables()), ...exported]);
  const visited = new Map<string, Done | undefined>();
  const visit = async (name: string): Promise<Done | undefined> => {
    const governed = tables.get(name);
    if (!governed || visited.has(name)) return visited.get(name);
    visited.set(name, undefined);
    const plan = await planOf(walk, governed);
    const { rule, subjects = [], stale = [], computed = [] } = plan;
    const hasVersions = rule && tables.has(`${name}_historico`) && subjects.some(({ retain }) => retain);
    const erasedVersions = hasVersions ? await erasedVersionsSql(deps, governed.table, rule) : 'false';
    if (person) await rememberTable(deps, person, governed, rule);
    await eraseVersionsOf(walk, governed, plan);
    const own = await eraseTable(deps, name, rule, request);
    if (rule?.edit && !request.dryRun) await eraseSlices(walk, name);
    const outcome = combined(walk.versions.get(name), own);
    const { rows, files, columns } = outcome;

    const sources = sourcesOf(walk, governed).flatMap((source) => visited.get(source) ?? []);
    const isSide =
      name === failingRows || sideTableOf(name, governed.table.metadata.properties) !== undefined;
    // A model that has rows which were erased from its source awaits a rebuild, whatever else is held.
    const holding = sources.filter((source) => isSide || source.rows === 0);
    const left = rule ? outcome.left : withHoldsOf(holding, outcome.left);

    if (files > 0) erased.push({ table: name, columns, rows, files });
    if (rule && (await expireEarlier(walk, governed, outcome))) expiring.push(name);
    const isUnlisted = !rule && left.length === 0 && !builtIn.has(name);
    if (isUnlisted && (await isInEarlierSnapshots(deps, await loadTable(deps.lake, name), request.cpf)))
      inSnapshots.push(name);
    if (isUnlisted && !isSide && sources.length === 0) unlinked.push(name);
    const remainder = { table: name, rows: 0, columns: [], until: null, ref: null };
    remaining.push(...left.map((each) => ({ ...remainder, ...each })));
    const outdated = files === 0 ? [...stale, ...computed] : stale;
    if (outdated.length > 0) remaining.push({ ...remainder, ground: 'rebuild', columns: outdated });
    for (const pin of await pinsOf(deps, governed.table, request.cpf))
      remaining.push({ ...remainder, ...pin, ground: 'pinned' });
    // Under a legal hold, rejected rows and raw API responses are kept, because it is unknown which bank
    // department (area) they belong to.
    const isClear = subjects.length > 0 && left.length === 0 && !isHeld(governed.policy, request);
    visited.set(name, {
      ...outcome,
      schema: currentSchema(governed.table.metadata),
      subjects,
      isClear,
      erasedAt: Math.max(erasedAtIn(name), ...sources.map(({ erasedAt }) => erasedAt)),
      holds: [
        ...left.flatMap(({ holds = [] }) => holds),
        ...(subjects.length > 0 ? holdsOnCopies(governed.policy, request) : []),
      ],
      erasedVersions,
      layout: declaredSource(governed.table.metadata.properties),
    });
    return visited.get(name);
  };
  const walk: Walk = { deps, request, visit, tables, versions: new Map() };
  for (const name of tables.keys()) await visit(name);
  for (const [name, done] of visited)
    if (done?.left.length && name.startsWith('bronze.'))
      remaining.push(...(await silversWithoutCpf(walk, name)));
  for (const [table, governed] of tables) {
    if (builtIn.has(table)) continue;
    const { rows, pins, isInSnapshots } = await findPersonIds(deps, governed, request);
    const remainder = { table, columns: [], until: null };
    if (rows > 0) remaining.push({ ...remainder, rows, ground: 'scored', ref: null });
    for (const pin of pins) remaining.push({ ...remainder, ...pin, ground: 'pinned' });
    if (isInSnapshots && !inSnapshots.includes(table)) inSnapshots.push(table);
  }
  for (const each of await findInDropped(deps, request.cpf))
    remaining.push({ ...each, ground: 'dropped', ref: null });
  return { erased, remaining, expiring, inSnapshots, exported, unlinked };
};
