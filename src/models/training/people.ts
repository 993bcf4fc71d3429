import {
  currentSnapshot,
  findTable,
  formatTableName,
  type Lake,
  type LakeEngine,
  listTables,
  loadTable,
  type Policies,
  parseStatement,
  resolveLakeTable,
} from '../../lake/lake.ts';
import { allRows, type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import {
  groupsOf,
  inputsOf,
  knockOutsOf,
  knownDayQuery,
  type ModelDeclaration,
  protectedOf,
  type Variable,
} from '../definition/declaration.ts';
import { featureNames } from '../definition/features.ts';
import { addTrainingFeatures, lacksKey } from '../features/add-features.ts';
import { sourceSql } from '../features/join-sql.ts';
import { type Rival, rivalFeatures } from '../features/rivals.ts';
import { ruleValues } from '../knock-outs/rules-sql.ts';
import { undatedDay } from '../months.ts';
import {
  type Columns,
  columnsOf,
  type QueryResult,
  readQuery,
  readWithKey,
  requireColumns,
} from '../queries.ts';
import { type Algorithm, currentAlgorithm } from '../scorecard/algorithm.ts';
import { doubleSql, valueSql } from '../scorecard/score-sql.ts';
import { findKnownDay } from './known-defaults.ts';
import { defaultDaySql, outcomeSql } from './outcome.ts';

/** Snapshot of each table that a model's SQL reads, by full name. */
export type Snapshots = Readonly<Record<string, string>>;

/**
 * What determines a model version besides its definition: the table snapshots that were read, and the as-of
 * date. Anything not yet known on that date is ignored, even if the rows contain it.
 */
export type TrainingAsOf = { readonly asOf: string; readonly snapshots: Snapshots };

export type PeopleDeps = {
  readonly lake: Lake;
  /** Must be the DuckDB engine, the only one that reads tables at pinned snapshots. */
  readonly engine: LakeEngine;
  /** The lake's access policies. */
  readonly policies: Policies;
  readonly session: DuckSession;
};

type Queries = Pick<ModelDeclaration, 'applications' | 'contracts' | 'features' | 'defaultsKnownUntil'>;

/** All SQL that a definition runs on the lake. */
export const queriesOf = (declaration: Queries): string[] => {
  const { applications, contracts = [], features = [] } = declaration;
  return [applications, contracts, features.map(sourceSql), knownDayQuery(declaration) ?? []].flat();
};

/**
 * The snapshots that the definition's SQL would read now. A table that has none yet is omitted.
 * @throws ExpectedError if the SQL reads something that cannot be pinned: a view, whose text may change, or a table
 *   version that it names itself
 */
export const currentSnapshots = async (
  { lake, session }: Pick<PeopleDeps, 'lake' | 'session'>,
  declaration: Queries,
): Promise<Snapshots> => {
  const names = (await listTables(lake)).map(formatTableName);
  const views = new Set((await lake.catalog.views?.())?.map(({ name }) => name));
  const found: Record<string, string> = {};
  for (const sql of queriesOf(declaration)) {
    for (const mention of (await parseStatement(session.connection, sql)).tables) {
      const table = await resolveLakeTable(lake, [...names, ...views], mention);
      if (mention.at !== undefined || views.has(table))
        throw new ExpectedError(
          `${table}: expected a plain table reference, found ` +
            `${views.has(table) ? 'a view; query its underlying tables' : 'an AT clause; use `--as-of` instead'}`,
        );
      const snapshot = currentSnapshot((await loadTable(lake, table)).metadata);
      if (snapshot) found[table] = snapshot['snapshot-id'];
    }
  }
  return found;
};

/**
 * Throws unless each `proposta_id` has exactly one row, because duplicates would count an applicant several
 * times.
 */
const requireOnce = async ({ connection }: DuckSession, part: string, relation: string): Promise<void> => {
  const [twice] = await allRows(
    connection,
    `SELECT proposta_id, count(*) AS vezes FROM ${relation} GROUP BY proposta_id
     HAVING count(*) > 1 OR proposta_id IS NULL ORDER BY proposta_id LIMIT 1`,
  );
  if (!twice) return;
  throw new ExpectedError(
    `${part}: expected one row for each proposta_id, found ${twice['vezes']} of ${JSON.stringify(twice['proposta_id'])}`,
    1,
  );
};

/**
 * Rejects floating-point and decimal columns as categories. Systems format 1.0 differently, and each spelling
 * would be a separate category.
 */
export const requireExactCategories = (
  {
    variables,
    groups = [],
    segments = [],
  }: Pick<ModelDeclaration, 'groups' | 'segments'> & { variables: Record<string, Pick<Variable, 'kind'>> },
  columns: Columns,
): void => {
  const categories = Object.entries(variables).flatMap(([name, { kind }]) =>
    kind === 'category' ? [name] : [],
  );
  const wrong = [...categories, ...groups, ...segments].find((name) =>
    /^(DOUBLE|FLOAT|DECIMAL)/.test(columns.get(name) ?? ''),
  );
  if (wrong === undefined) return;
  throw new ExpectedError(
    `applications: ${wrong} is a category, so it must be text or an integer, found ${columns.get(wrong)}; cast it`,
  );
};

/** The name of the DuckDB table that holds one row per credit application. */
export const people = 'pessoas';

/** The applicants whose outcome is known, as a SQL relation. */
export const maturedSql = `(SELECT * FROM ${people} WHERE _resultado IN ('bom', 'mau'))`;

/** A SQL condition for the newest six (or fewer) months in which every contract has matured. */
export const newestMaturedSql = `_mes IN (SELECT _mes FROM ${people} WHERE _resultado IS NOT NULL GROUP BY _mes
  HAVING count(*) FILTER (_resultado = 'imaturo') = 0 ORDER BY _mes DESC LIMIT 6)`;

/** The placeholder month given to every application in a data set without dates. */
export const undatedMonth = `DATE '${undatedDay}'`;

/**
 * Derives the applications and contracts relations from a labelled data set, which has one row per applicant
 * with a default flag.
 */
const fromLabelled = ({ relation, columns }: QueryResult): [QueryResult, QueryResult] => {
  // Rows without an id are keyed by their content, because the order in which they are read is not stable.
  const content = `md5(to_json([${[...columns.keys()].map((name) => `${quoteName(name)}::VARCHAR`).join(', ')}]))`;
  const added = Object.entries({
    proposta_id: `${content} || '-' || row_number() OVER (PARTITION BY ${content})`,
    data_proposta: undatedMonth,
    aprovada: 'true',
  }).filter(([name]) => !columns.has(name));
  const applications = `(SELECT ${['*', ...added.map(([name, sql]) => `${sql} AS ${name}`)].join(', ')} FROM ${relation})`;
  const contracts = `(SELECT *, data_proposta AS data_contrato, CASE WHEN inadimplente THEN data_proposta END AS data_inadimplencia
    FROM ${applications} WHERE inadimplente IS NOT NULL)`;
  const all = new Map([...columns, ...added.map(([name]) => [name, ''] as const)]);
  return [
    { relation: applications, columns: all },
    { relation: contracts, columns: all },
  ];
};

/** @throws ExpectedError if a version's snapshot has expired since it was unpinned */
const requireSnapshots = async ({ lake }: PeopleDeps, snapshots: Snapshots): Promise<void> => {
  for (const [name, id] of Object.entries(snapshots)) {
    const table = await findTable(lake, name);
    if (table && !table.metadata.snapshots.some((each) => each['snapshot-id'] === id)) {
      throw new ExpectedError(
        `${name} no longer has the rows that this version was trained on, because it was unpinned. Train and promote a new version.`,
        1,
      );
    }
  }
};

const readSources = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  options: { snapshots: Snapshots; signal: AbortSignal | undefined },
): Promise<[applications: QueryResult, contracts: QueryResult]> => {
  const { area, applications, contracts, customer, weight = [], features = [] } = declaration;
  const read = async (part: string, sql: string, needed: readonly string[]): Promise<QueryResult> => {
    const result = await readQuery(deps, { part, sql, area }, options);
    requireColumns(part, result.columns, needed);
    if (result.columns.has('proposta_id')) await requireOnce(deps.session, part, result.relation);
    return result;
  };
  const tested = knockOutsOf(declaration).map(({ field }) => field);
  const own = [
    ...new Set([...Object.keys(declaration.variables), ...groupsOf(declaration), ...tested, weight].flat()),
  ].filter((name) => !featureNames(features).includes(name));
  const readApplications = async (needed: readonly string[]): Promise<QueryResult> => {
    const part = 'applications';
    if (customer === undefined) return read(part, applications, needed);
    const result = await readWithKey(
      deps,
      { part, sql: applications, area },
      { key: customer, id: 'proposta_id' },
      options,
    );
    requireColumns(part, result.columns, [...new Set([...needed, 'data_proposta'])]);
    await requireOnce(deps.session, part, result.relation);
    const twice = featureNames(features).find((name) => result.columns.has(name));
    if (twice) throw new ExpectedError(`applications: ${twice} is a feature as well; do not select it`);
    return addTrainingFeatures(deps, result, { area, customer, features }, options);
  };
  if (contracts === undefined) {
    const labelled = await readApplications(['inadimplente', ...own]);
    const type = labelled.columns.get('inadimplente');
    if (type === 'BOOLEAN') return fromLabelled(labelled);
    throw new ExpectedError(
      `applications: expected inadimplente to be a boolean, such as \`target = 1\`, found ${type}`,
    );
  }
  // Read sequentially, so that if the first query fails, none is still running when the engine is closed.
  return [
    await readApplications(['proposta_id', 'data_proposta', ...own]),
    await read('contracts', contracts, ['proposta_id', 'data_contrato', 'data_inadimplencia']),
  ];
};

/**
 * A numeric variable with at most this many distinct values is treated as a code and grouped by value.
 * Quartiles would merge a minority's code with the next one.
 */
const maxCodes = 10;

/**
 * Returns SQL that groups applicants by a numeric protected attribute: by its declared `bins`, or else by
 * value if it has few distinct values, and otherwise by quartile.
 */
const rangeSql = async (
  { connection }: DuckSession,
  relation: string,
  { name, bins }: Variable,
): Promise<string> => {
  const value = valueSql(name, 'number');
  const [row] = bins
    ? []
    : await allRows(
        connection,
        `SELECT quantile_disc(${value}, [0.25, 0.5, 0.75]) AS limites, count(DISTINCT ${value}) AS valores FROM ${relation}`,
      );
  if (row && Number(row['valores']) <= maxCodes)
    return `CASE WHEN ${value} IS NOT NULL THEN ${valueSql(name, 'category')} END`;
  const edges = [...new Set(((bins ?? row?.['limites'] ?? [0]) as unknown[]).map(Number))];
  const ranges = edges.map((edge) => `WHEN ${value} <= ${doubleSql(edge)} THEN '≤ ${edge}'`);
  return `CASE ${ranges.join(' ')} WHEN ${value} IS NOT NULL THEN '> ${edges.at(-1)}' END`;
};

/**
 * Converts timestamps to São Paulo local time, so that days and months match the bank's calendar. The session
 * stays in UTC.
 */
const inLocalTime = async (
  session: DuckSession,
  { relation, columns }: QueryResult,
): Promise<QueryResult> => {
  const types = await columnsOf(session, relation);
  const local = ['data_proposta', 'data_contrato', 'data_inadimplencia']
    .filter((name) => types.get(name) === 'TIMESTAMP WITH TIME ZONE')
    .map((name) => `${name} AT TIME ZONE 'America/Sao_Paulo' AS ${name}`);
  return {
    columns,
    relation: local.length === 0 ? relation : `(SELECT * REPLACE (${local.join(', ')}) FROM ${relation})`,
  };
};

/**
 * Returns SQL for a row's sampling weight, which is 1 if it has none. Only the ratios of weights matter, so they are
 * scaled until none is below 1. They are decimals, whose sums do not depend on the order of the rows, and have four
 * significant digits, because binning counts each distinct weight separately.
 */
const samplingWeightSql = ({ weight }: ModelDeclaration): string => {
  if (weight === undefined) return '1::BIGINT';

  const given = `CAST(${quoteName(weight)} AS DOUBLE)`;
  const scaled = `${given} / least(1, min(${given}) OVER ())`;
  return `CAST(CASE WHEN ${given} IS NULL THEN 1 ELSE round(${scaled}, 3 - CAST(floor(log10(${scaled})) AS INTEGER)) END AS DECIMAL(24, 3))`;
};

/** @throws ExpectedError if a sampling weight is not a positive number */
const requireWeights = async ({ connection }: DuckSession, relation: string, name: string): Promise<void> => {
  const [column, value] = [quoteName(name), `TRY_CAST(${quoteName(name)} AS DOUBLE)`];
  const [wrong] = await allRows(
    connection,
    `SELECT ${column}::VARCHAR AS peso FROM ${relation}
     WHERE ${column} IS NOT NULL AND NOT coalesce(${value} > 0 AND isfinite(${value}), false) ORDER BY 1 LIMIT 1`,
  );
  if (wrong)
    throw new ExpectedError(
      `applications: expected the weight ${name} to be a number above 0, found ${wrong['peso']}. Correct those rows, or exclude them with WHERE.`,
    );
};

/** The select-list items of the variables, the groups and the rules' fields, with the rivals' that the rows have. */
const valuesSql = async (
  session: DuckSession,
  { relation, columns }: QueryResult,
  declaration: ModelDeclaration,
  { rivals = [], alsoSelect = [] }: GatherOptions,
): Promise<string[]> => {
  const rivalRules = rivals
    .flatMap(({ knockOuts = [] }) => knockOuts)
    .filter(({ field }) => columns.has(field));
  const values = new Map([
    ...alsoSelect.map((name) => [name, quoteName(name)] as const),
    ...inputsOf(declaration).map(({ name, kind }) => [name, valueSql(name, kind)] as const),
    ...groupsOf(declaration).map((name) => [name, valueSql(name, 'category')] as const),
    ...ruleValues([...knockOutsOf(declaration), ...rivalRules]),
  ]);

  for (const each of protectedOf(declaration).filter(({ kind }) => kind === 'number')) {
    values.set(each.name, await rangeSql(session, relation, each));
  }
  for (const { variable, kind } of rivals.flatMap(({ card }) => card.characteristics)) {
    if (columns.has(variable)) values.set(variable, valueSql(variable, kind));
  }
  return [...values].map(([name, sql]) => `${sql} AS ${quoteName(name)}`);
};

export type GatherOptions = {
  /** The table to create. Default: `pessoas`. */
  readonly into?: string;
  /** The revision of the training algorithm. Revisions 1 and 2 use UTC days instead of São Paulo's. */
  readonly algorithm?: Algorithm | undefined;
  /** Whether loans mature only up to the day to which defaults are known. Default: from algorithm 8 on. */
  readonly awaitsDefaults?: boolean | undefined;
  /**
   * Other model versions to compare on these applicants, with conflicting features renamed by `asRival`. Their
   * variables are added, as far as `applications` selects them.
   */
  readonly rivals?: readonly Rival[] | undefined;
  /** Further columns of the applications, such as features that are no variables. */
  readonly alsoSelect?: readonly string[];
  readonly signal?: AbortSignal | undefined;
};

/**
 * Creates the DuckDB table `pessoas`, with one row per application: `_chave` (id), `_mes` (month), `_valor`
 * (amount), `_aprovada` (approved), `_explorada` (approved below the cut-off for exploration), `_resultado`
 * (outcome; null without a contract), `_mau` (defaulted), `_amostra` (the sampling weight), `_peso` (that, times the
 * refused applicants that an explored one stands for), `_retorno` (profit or loss), `_retida`, and the variables and
 * groups under their names. `_dia`, `_dia_contrato` and `_dia_inadimplencia` are the days of the application, its contract
 * and its default, and `_decidida` is `aprovada` as the query gave it.
 * `_retida` marks the hold-out, 30 % by the hash of the id: no scorecard is trained on it, so all versions
 * can be compared on it.
 * @returns the day up to which loans have matured
 * @throws ExpectedError if a column is personal or missing, an id is repeated, or the SQL is invalid
 */
export const gatherPeople = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  { asOf, snapshots }: TrainingAsOf,
  options: GatherOptions = {},
): Promise<{ knownUntil: string }> => {
  const {
    into = people,
    rivals = [],
    algorithm = currentAlgorithm,
    awaitsDefaults = algorithm > 7,
    signal,
  } = options;
  await requireSnapshots(deps, snapshots);

  const { session } = deps;
  const features = [...(declaration.features ?? []), ...rivals.flatMap(rivalFeatures)];
  let [applicationRows, contractRows] = await readSources(
    deps,
    { ...declaration, features },
    { snapshots, signal },
  );
  if (algorithm > 2)
    [applicationRows, contractRows] = [
      await inLocalTime(session, applicationRows),
      await inLocalTime(session, contractRows),
    ];
  requireExactCategories(declaration, applicationRows.columns);
  if (declaration.weight) await requireWeights(session, applicationRows.relation, declaration.weight);

  const knownUntil =
    awaitsDefaults && declaration.contracts !== undefined
      ? await findKnownDay(
          deps,
          declaration,
          { contracts: contractRows.relation, asOf },
          { snapshots, signal },
        )
      : asOf;
  const window = { months: declaration.months, asOf: knownUntil };

  const optional = ({ columns }: QueryResult, name: string): string => (columns.has(name) ? name : 'NULL');
  const own = await valuesSql(session, applicationRows, declaration, options);
  const day = `DATE ${quoteText(asOf)}`;
  await session.connection.run(`CREATE OR REPLACE TABLE ${into} AS
    WITH contratos AS (
      SELECT CAST(proposta_id AS VARCHAR) AS _chave, ${outcomeSql(window)} AS _resultado,
        CAST(data_contrato AS DATE) AS _dia_contrato, ${defaultDaySql(window)} AS _dia_inadimplencia,
        CAST(${optional(contractRows, 'resultado')} AS DOUBLE) AS _retorno
      FROM ${contractRows.relation} WHERE CAST(data_contrato AS DATE) <= ${day}
    ), propostas AS (
      SELECT CAST(proposta_id AS VARCHAR) AS _chave, CAST(date_trunc('month', data_proposta) AS DATE) AS _mes,
        CAST(data_proposta AS DATE) AS _dia, CAST(${optional(applicationRows, 'valor')} AS DOUBLE) AS _valor,
        CAST(${optional(applicationRows, 'aprovada')} AS BOOLEAN) AS _decidida,
        coalesce(CAST(${optional(applicationRows, 'propensao')} AS DOUBLE), 1) AS _propensao,
        CAST(${optional(applicationRows, lacksKey)} AS BOOLEAN) AS ${lacksKey},
        ${samplingWeightSql(declaration)} AS _amostra, ${own.join(', ')}
      FROM ${applicationRows.relation} WHERE CAST(data_proposta AS DATE) <= ${day}
    )
    SELECT propostas.* EXCLUDE (_propensao), _dia_contrato, _dia_inadimplencia, _resultado, _retorno, _resultado = 'mau' AS _mau,
      coalesce(_decidida, _resultado IS NOT NULL) AS _aprovada, _propensao < 1 AS _explorada,
      _amostra * CASE WHEN _resultado IS NULL THEN 1 WHEN _propensao > 0 AND _propensao <= 1 THEN CAST(round(1 / _propensao) AS BIGINT)
        ELSE error('applications: expected propensao above 0 and at most 1, found ' || _propensao) END AS _peso,
      md5_number_lower(_chave) % 100 < 30 AS _retida
    FROM propostas LEFT JOIN contratos USING (_chave)`);
  return { knownUntil };
};
