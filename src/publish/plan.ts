import { hash } from 'node:crypto';
import {
  configuredPolicies,
  currentSchema,
  currentSnapshot,
  findTable,
  type GovernedTable,
  type Lake,
  type LakeView,
  mayRead,
  ownerProperty,
  owningPipeline,
  type Policies,
  pseudonymColumns,
  pseudonymKey,
  readerPolicy,
  savedResultOwner,
  type Table,
  tablesOfView,
  transformOwner,
} from '../lake/lake.ts';

import type { Config } from '../platform/config.ts';
import type { Principal } from '../platform/http/auth.ts';
import { readWithdrawals, withoutWithdrawn } from '../platform/http/withdrawals.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { clientOf, type Publication, type StoredPublication, type TableCopy } from './publications.ts';

export type PlanDeps = { readonly db: Db; readonly lake: Lake; readonly config: Config };

/** What one table of a copy should hold now. */
export type PlannedTable = Omit<TableCopy, 'rows'> & {
  /** Its name in the target database. */
  readonly name: string;
  readonly about: string;
  readonly view: LakeView | undefined;
  /** The table itself, or those that the view reads. */
  readonly tables: readonly GovernedTable[];
  /** The personal columns to include, in lower case. */
  readonly personal: readonly string[];
  /** Those of them that are pseudonyms. */
  readonly pseudonyms: readonly string[];
  /** Why it must be empty, if so. */
  readonly withheld: string | null;
  /** A hash of the rules that decide which rows and values the area sees. */
  readonly access: string;
  /** A hash of everything that the copy depends on. */
  readonly version: string;
};

export type Plan = {
  readonly reader: Principal;
  readonly policies: Policies;
  readonly tables: readonly PlannedTable[];
};

export const targetName = (source: string): string => source.replaceAll('.', '_');

const digest = (...parts: unknown[]): string => hash('sha256', JSON.stringify(parts), 'base64url');

const readerOf = async (db: Db, publication: Publication): Promise<Principal> => {
  const client = clientOf(publication);
  const withdrawals = (await readWithdrawals(db)).filter(({ reportsOnly }) => !reportsOnly);
  const rights = {
    scopes: new Set(['lake:read']),
    areas: new Set([publication.area]),
    clients: new Set<string>(),
  };

  return withoutWithdrawn({ clientId: client, subject: client, ...rights }, withdrawals);
};

/** How to let the reader's area read a table. That depends on who writes it, unless a policy decides. */
const remedyFor = ({ name, table, policy }: GovernedTable, reader: Principal): string => {
  const { properties } = table.metadata;
  const owner = properties[ownerProperty] ?? '';
  const pipeline = owningPipeline(table);
  const areas = [...(typeof policy.readers === 'object' ? policy.readers.areas : []), ...reader.areas];
  const explain = `see \`lastro access explain --table ${name}\``;

  if (policy.closed !== undefined) return `${policy.closed}; ${explain}`;
  if (policy.onlyArea !== undefined && !reader.areas.has(policy.onlyArea))
    return `it has only the rows of ${policy.onlyArea}`;

  const byPolicy = `set its readers in LAKE_POLICIES; ${explain}`;
  if (policy.readersEntry !== undefined) return byPolicy;
  if (owner === 'load') return `repeat its last \`lastro load\` with --readers areas:${areas.join()}`;
  if (owner === savedResultOwner) return `save it again with --replace --readers areas:${areas.join()}`;
  if (owner === transformOwner)
    return `put \`-- readers: ${areas.join(', ')}\` in its SQL file, then \`lastro transform run\``;
  if (owner.startsWith('domains of '))
    return `put \`-- readers: ${areas.join(', ')}\` in its domain's file, and consolidate again`;
  if (pipeline !== undefined && owner !== '')
    return `declare readers: { areas: ${JSON.stringify(areas)} } in its pipeline, then \`lastro pipeline run ${pipeline}\``;
  return byPolicy;
};

/** Everything that keeps the reader from these tables, each with its remedy. Null if nothing does. */
const whyWithheld = (
  reader: Principal,
  names: readonly string[],
  tables: readonly GovernedTable[],
): string | null => {
  if (!reader.scopes.has('lake:read'))
    return `the access of ${reader.clientId} was withdrawn; see \`lastro access list\``;

  const area = [...reader.areas].join();
  const obstacles = names.flatMap((name) => {
    const table = tables.find((each) => each.name === name);
    if (!table) return `${name} does not exist; see \`lastro tables\``;
    return mayRead(table.policy, reader)
      ? []
      : `the area ${area} may not read ${name}: ${remedyFor(table, reader)}`;
  });
  return obstacles.join('; ') || null;
};

type TableFinder = (lake: Lake, name: string) => Promise<Table | null>;

const planTable = async (
  {
    lake,
    policies,
    reader,
    find,
  }: Omit<Plan, 'tables'> & { readonly lake: Lake; readonly find: TableFinder },
  publication: Publication,
  source: string,
  view: LakeView | undefined,
): Promise<PlannedTable> => {
  const names = view ? [...new Set(tablesOfView(view))] : [source];
  const tables: GovernedTable[] = [];
  for (const name of names) {
    const table = await find(lake, name);
    if (table) tables.push({ name, table, policy: await readerPolicy(lake, policies, table) });
  }

  const withheld = whyWithheld(reader, names, tables);
  const about = view?.about ?? tables[0]?.policy.about ?? '';
  const personal = publication.personal
    .filter((column) => column.startsWith(`${source}.`))
    .map((column) => column.slice(source.length + 1).toLowerCase());
  const readable = withheld === null ? tables : [];

  const pseudonyms = (view ? [] : readable)
    .flatMap(({ policy, table }) => [...pseudonymColumns(policy, currentSchema(table.metadata)).keys()])
    .filter((name) => personal.includes(name));
  // A new key must reach all tables at once, or their pseudonyms would no longer join.
  const keys = pseudonyms.length > 0 ? [pseudonymKey(policies, publication.area)] : [];

  const rules = readable.map(({ policy }) => [
    policy.area,
    [...policy.personal].map(([column, { shown }]) => `${column} ${shown}`).sort(),
  ]);
  const access = digest(publication.area, withheld, personal, view?.unmasks, rules, ...keys);
  const contents = readable.map(({ table: { metadata } }) => [
    metadata['table-uuid'],
    metadata['current-snapshot-id'],
    currentSchema(metadata),
  ]);
  const reads = readable.map(({ name, table }) => ({
    table: name,
    sequence: currentSnapshot(table.metadata)?.['sequence-number'] ?? null,
  }));

  const version = digest(access, about, view?.sql, contents);
  return {
    source,
    name: targetName(source),
    about,
    view,
    tables,
    personal,
    pseudonyms,
    withheld,
    access,
    version,
    reads,
  };
};

/** Decides what a publication's copy should hold. */
export const planPublication = async (
  { db, lake, config }: PlanDeps,
  publication: Publication,
  find: TableFinder = findTable,
): Promise<Plan> => {
  const policies = await configuredPolicies(config, db);
  const reader = await readerOf(db, publication);
  const views = (await lake.catalog.views?.()) ?? [];

  const tables: PlannedTable[] = [];
  for (const source of publication.tables) {
    const view = views.find(({ name }) => name === source);
    tables.push(await planTable({ lake, policies, reader, find }, publication, source, view));
  }
  return { reader, policies, tables };
};

/** Whether a worker should refresh a publication. New rows wait for its interval; erasures and access rules do not. */
export const isDue = (
  { copy, pendingErasures, everyMinutes }: StoredPublication,
  { tables }: Plan,
  now: Date,
): boolean => {
  if (!copy || pendingErasures > 0 || tables.length !== copy.tables.length) return true;

  const differsIn = (field: 'access' | 'version'): boolean =>
    tables.some(
      (table) => copy.tables.find(({ source }) => source === table.source)?.[field] !== table[field],
    );
  const hasWaited = now.getTime() - copy.refreshedAt.getTime() >= everyMinutes * 60_000;

  return differsIn('access') || (hasWaited && differsIn('version'));
};
