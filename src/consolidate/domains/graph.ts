/** Turns a consolidation's domains into the lake's SQL models, in dependency order. */
import {
  awaitsFirstLoad,
  claimModelTable,
  describeCycle,
  findTable,
  firstProtected,
  hasHiveManifests,
  heldNamespace,
  inDependencyOrder,
  type LineWarning,
  lower,
  type ModelDeps,
  ModelError,
  ownerProperty,
  parseStatement,
  partitionFields,
  QueryError,
  registeredModels,
  type SqlModel,
  sourceTables,
} from '../../lake/lake.ts';
import { eventsInput, grouping, hasColumn, isByIngestionDay } from './events.ts';
import type { Domain } from './models.ts';
import { wrappedTopics } from './wrapped-topics.ts';

export type DomainNode = {
  readonly domain: Domain;
  readonly model: SqlModel;
  /** The tables and views that the domain, its tests and its alerts name, besides `events` and `result`. */
  readonly otherTables: readonly string[];
  /** The file's lines that have no effect. */
  readonly warnings: readonly LineWarning[];
  readonly fault?: string;
};

type ParseDeps = Pick<ModelDeps, 'lake' | 'session'>;

export const domainTable = (eventsTable: string, { name }: Domain): string =>
  `${eventsTable.slice(0, eventsTable.lastIndexOf('.'))}.${name}`;

/** Schema and catalog names that belong to the DuckDB session, not to the lake: `main.events` is not a lake table. */
const sessionSchemas = ['', 'main', 'temp', 'memory', 'system', 'information_schema', 'pg_catalog'];

/** Returns the lake tables that a query references, or an empty list if the parser rejects the SQL. */
const namedTables = async ({ session }: ParseDeps, sql: string): Promise<string[]> => {
  try {
    const { tables } = await parseStatement(session.connection, sql, { localFiles: true });
    const named = tables.filter(({ namespace }) => !sessionSchemas.includes(lower(namespace)));
    return named.map(({ namespace, table }) => lower(`${namespace}.${table}`));
  } catch (error) {
    if (error instanceof QueryError) return [];
    throw error;
  }
};

const byColumn = (eventsTable: string, domain: Domain, column: string): SqlModel['incremental'] => ({
  column,
  grouping: domainTable(eventsTable, domain),
});

const byIngestionDay = async (
  deps: ParseDeps,
  eventsTable: string,
  domain: Domain,
  joined: readonly string[],
): Promise<SqlModel['incremental']> => {
  // A domain that joins other tables is incremental only if it declares `refresh`. Only its author knows whether a
  // day's rows depend on that day's events alone.
  if (joined.length > 0 && domain.refresh === undefined) return undefined;
  if (!(await isByIngestionDay(deps, eventsTable, domain))) {
    // A local day of ingestion spans two UTC days, so the table has the same partitions as with `-- partition: day`.
    const inUtc = { ...domain, zone: undefined };
    const isByLocalDay = domain.zone !== undefined && (await isByIngestionDay(deps, eventsTable, inUtc));
    const hasDay = isByLocalDay && (await hasColumn(deps, eventsTable, domain, 'day'));
    return hasDay ? byColumn(eventsTable, domain, 'day') : undefined;
  }

  // If the domain joins a second consolidated table, a change to one day of that table may affect every day of the
  // domain. The grouping 'all days' forces a full recompute: a commit marks individual days as stale only in models
  // with the same grouping as the commit, and no commit uses 'all days'.
  const sources = (await sourceTables(deps, { reads: joined })) ?? [];
  const tables = await Array.fromAsync(sources, (name) => findTable(deps.lake, name));
  const readsOtherEvents = tables.some(
    (table) => table?.metadata.properties[ownerProperty] === 'consolidation',
  );
  return { column: 'day', grouping: readsOtherEvents ? 'all days' : grouping };
};

/** Returns the reason why a domain's table cannot be partitioned by this column, with the remedy, or undefined if it can. */
const obstacleTo = async (
  deps: ParseDeps,
  eventsTable: string,
  domain: Domain,
  column: string,
): Promise<string | undefined> => {
  if (!(await hasColumn(deps, eventsTable, domain, column))) {
    return 'the result has no such column; name one, or remove the line';
  }

  const name = domainTable(eventsTable, domain);
  const table = await findTable(deps.lake, name);
  if (!table || !hasHiveManifests(table) || partitionFields(table)[0]?.column === column) {
    return undefined;
  }
  return (
    `the readers of the table's Hive manifests know its present partitions. ` +
    `To change them, run \`lastro table hive ${name} --off\`, consolidate new events, and run \`lastro table hive ${name}\``
  );
};

/** Decides how a domain's table is partitioned, and names the header that has no effect on it, if any. */
const partitioningOf = async (
  deps: ParseDeps,
  eventsTable: string,
  domain: Domain,
  joined: readonly string[],
): Promise<{ incremental: SqlModel['incremental']; warning?: LineWarning }> => {
  const { partition: column, lines } = domain;
  const obstacle = column === undefined ? undefined : await obstacleTo(deps, eventsTable, domain, column);
  const mayBeByDay = column === undefined || column === 'day' || obstacle !== undefined;
  const byDay = mayBeByDay ? await byIngestionDay(deps, eventsTable, domain, joined) : undefined;

  if (obstacle !== undefined) {
    const text = `\`-- partition: ${column}\` is only a comment, because ${obstacle}`;
    return { incremental: byDay, warning: { line: lines.partition ?? 1, text } };
  }
  if (column === undefined || byDay) {
    return { incremental: byDay };
  }

  const incremental = byColumn(eventsTable, domain, column);
  const text = '`-- refresh:` has no effect beside `-- partition:`; remove it';
  return lines.refresh === undefined
    ? { incremental }
    : { incremental, warning: { line: lines.refresh, text } };
};

/**
 * Converts a `<domain>.sql` definition to a SQL model. For example, `pull_requests` over `kconnect.events` becomes
 * the table `kconnect.pull_requests`. `exceptRun` leaves out the events of one run.
 */
export const domainNode = async (
  deps: ParseDeps,
  eventsTable: string,
  domain: Domain,
  exceptRun?: string,
): Promise<DomainNode> => {
  const joined = await namedTables(deps, domain.sql);
  const tests = await Array.fromAsync(domain.tests, async (test) => ({
    ...test,
    reads: await namedTables(deps, test.sql),
  }));

  // An alert may read the domain's own table. That is not a dependency, because alerts run after the table is built.
  const table = domainTable(eventsTable, domain);
  const inAlerts = await Array.fromAsync(domain.alerts, ({ sql }) => namedTables(deps, sql));
  const ofAlerts = inAlerts.flat().filter((name) => name !== table && name !== eventsTable);
  const otherTables = [...new Set([...joined, ...tests.flatMap(({ reads }) => reads), ...ofAlerts])];
  const { incremental, warning } = await partitioningOf(deps, eventsTable, domain, joined);

  // Only DuckDB can unwrap. A domain in Trino's dialect decodes its documents itself.
  const wrapped = domain.dialect === 'trino' ? [] : wrappedTopics(await findTable(deps.lake, eventsTable));

  const model: SqlModel = {
    ...domain,
    ...(wrapped.length > 0 && { dialect: 'duckdb' }),
    table,
    label: `domain ${domain.name}`,
    owner: `domains of ${eventsTable}`,
    reads: [eventsTable, ...otherTables],
    tests,
    allowNullKey: false,
    incremental,
    input: { ...eventsInput(eventsTable, domain, { exceptRun, wrapped }), otherTables: joined },
  };
  return { domain, model, otherTables, warnings: warning ? [...domain.warnings, warning] : domain.warnings };
};

export const domainGraph = async (
  deps: ModelDeps,
  eventsTable: string,
  domains: readonly Domain[],
): Promise<DomainNode[]> =>
  inDependencyOrder(
    await Array.fromAsync(domains, (domain) => domainNode(deps, eventsTable, domain)),
    ({ model }, cycle) => `${model.label}: ${describeCycle(cycle)}`,
    await registeredModels(deps.pool),
  );

/** Returns the sources of a built domain that were dropped with `--keep-models`, and are not loaded again yet. */
export const awaitedSources = async (
  deps: ModelDeps,
  { domain, model, otherTables }: DomainNode,
): Promise<string[]> => {
  if (otherTables.length === 0 || !(await findTable(deps.lake, model.table))) return [];

  const registered = (await registeredModels(deps.pool)).find(({ table }) => table === model.table);
  const earlier = registered?.reads.filter((name) => otherTables.includes(lower(name))) ?? [];

  const awaited: string[] = [];
  for (const name of earlier) {
    const sources = await sourceTables(deps, { reads: [name] });
    // Trino may read tables outside the lake, which would be awaited for ever.
    const isAwaited = sources ? await awaitsFirstLoad(deps, sources) : domain.dialect !== 'trino';
    if (isAwaited) awaited.push(name);
  }
  return awaited;
};

/**
 * Checks that a domain may read its sources and write its table. Returns the source tables, with views resolved.
 * @throws ModelError
 * @throws TableOwnerError
 */
export const checkedSources = async (
  deps: ModelDeps,
  { domain, model, otherTables }: DomainNode,
): Promise<readonly string[]> => {
  // Fail now if another model owns the table. Registering the domain would overwrite that model's list of sources.
  const stored = await findTable(deps.lake, model.table);
  const owner = stored?.metadata.properties[ownerProperty] ?? model.owner;
  if (owner !== model.owner) await claimModelTable(deps, model);

  for (const name of otherTables) {
    if (name.startsWith(`${heldNamespace}.`))
      throw new ModelError(
        model,
        `it may not read ${heldNamespace}, whose rows are kept only for legal holds`,
      );

    const sources = await sourceTables(deps, { reads: [name] });
    // Accept an unknown table in Trino SQL, because Trino may read tables outside the lake.
    if (!sources && domain.dialect !== 'trino')
      throw new ModelError(model, `table ${name} not found; see \`lastro tables\``);

    const guarded = domain.feedback ? await firstProtected(deps, sources ?? []) : undefined;
    if (guarded !== undefined)
      throw new ModelError(
        model,
        `it sends feedback to Kafka, where the masks and row filter of ${guarded} would not apply; remove \`-- feedback: changes\`, or do not read that table`,
      );
  }
  return (await sourceTables(deps, model)) ?? model.reads;
};
