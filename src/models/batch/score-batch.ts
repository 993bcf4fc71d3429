import { commit, TableOwnerError } from '../../lake/lake.ts';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { endRun, failedEnd, type LeasedRun, runUnderLease } from '../../platform/jobs/runs.ts';
import { personIdSql } from '../../platform/privacy/person-ids.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import {
  addFeatures,
  applicationInstantSql,
  type FeatureTime,
  lacksKey,
  sourcePart,
} from '../features/add-features.ts';
import { type FeedEnd, findFeedEnd, hasStoppedSql } from '../features/feed-end.ts';
import { isValidKeySql, keySql } from '../features/key-sql.ts';
import { allInputs } from '../knock-outs/rules.ts';
import { isKnockedOutSql, ruleValues } from '../knock-outs/rules-sql.ts';
import {
  columnsOf,
  partRelation,
  type QueryResult,
  readQuery,
  readWithKey,
  requireColumns,
} from '../queries.ts';
import { doubleSql, outOfRangeSql, unknownSql, valueSql } from '../scorecard/score-sql.ts';
import type { Artefact } from '../training/artefact.ts';
import { currentSnapshots, people, queriesOf, requireExactCategories } from '../training/people.ts';
import { type Scores, scoresOf } from '../training/scores.ts';
import type { TrainDeps } from '../training/train-deps.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { readProvenance, type Version } from '../versions/versions.ts';
import { requireApplicationDates } from './application-dates.ts';
import { evidenceColumns, openOutput, personColumn, scoresPeople } from './output-table.ts';
import { lacksFeed, scoredSql } from './scored-sql.ts';
import { type CopiedColumn, copiedColumns, keyOf, withNumbers, withVariableNames } from './source-rows.ts';
import { type Stability, stabilityOf } from './stability.ts';
import { unneededColumns } from './unneeded-columns.ts';
import { MixedScoresError, writeScores } from './write-scores.ts';

export const scoreKind = 'model_score';

export type BatchRequest = {
  readonly version: Version;
  /**
   * A query over lake tables or local files that returns each row's `key` column and the model version's variables. It may return the
   * customer's key instead of the variables that are computed as features.
   */
  readonly sql: string;
  readonly key: string;
  /** The table to write. Its rows with other keys stay, unless `replace` is set. */
  readonly table: string;
  readonly replace?: boolean | undefined;
  /** The secret key (setting PERSON_ID_KEY) with which customers' CPFs are hashed into opaque ids. */
  readonly personIdKey: Uint8Array;
  /** Features are computed as they were known at this time. Default: each row's `data_proposta`, or now without that column. */
  readonly at?: FeatureTime | 'now' | undefined;
  readonly signal?: AbortSignal;
};

export type BatchResult = Stability & {
  readonly rows: number;
  readonly approved: number;
  readonly referred: number;
  /** The source column that `proposta_id` holds, or null if the rows were numbered. */
  readonly key: string | null;
  /** The instant as of which features were computed, or `application`. Null if the version has none. */
  readonly featuresAt: string | null;
  /** The rows that a knock-out rule refuses. */
  readonly knockedOut: number;
  /** The feature tables that had stopped receiving rows, which refers applications. */
  readonly stoppedFeeds: readonly Pick<FeedEnd, 'table' | 'lastDay'>[];
};

const unknownNamesSql = ({ card, customer = '' }: Artefact): string => {
  const names = card.characteristics.map(
    (each) => `CASE WHEN ${unknownSql(each)} THEN ${quoteText(each.variable)} END`,
  );
  return `nullif(concat_ws(',', CASE WHEN ${lacksKey} THEN ${quoteText(customer)} END, ${names.join(', ')}), '')`;
};

const outOfRangeNamesSql = ({ card }: Artefact): string => {
  const names = card.characteristics.map(
    (each) => `CASE WHEN ${outOfRangeSql(each)} THEN ${quoteText(each.variable)} END`,
  );
  return `nullif(concat_ws(',', ${names.join(', ')}), '')`;
};

type Rows = QueryResult & {
  readonly at: FeatureTime;
  /** The snapshots that the features were read from, and until when each of those tables is current. */
  readonly snapshots: Readonly<Record<string, string>>;
  readonly feeds: readonly FeedEnd[];
};

const instantOfRowSql = ({ at, columns }: Rows): string =>
  at === 'application' ? `${applicationInstantSql(columns)}` : `TIMESTAMPTZ ${quoteText(at.toISOString())}`;

/** Reads the source rows and adds the version's features. */
const readRows = async (
  deps: TrainDeps,
  artefact: Artefact,
  { sql, key, at: wanted }: BatchRequest,
  { at: now, signal }: Pick<LeasedRun, 'at' | 'signal'>,
): Promise<Rows> => {
  const { session } = deps;
  const { area, customer, features = [] } = artefact;
  const read = { applications: sql, features: [...features] };
  await deps.refreshSources(queriesOf(read));

  const { mayOmit, withoutOmitted } = await unneededColumns(session, sql, allInputs(artefact), key);
  const query = { part: 'lote', sql, area, mayOmit };
  const options = { signal, localFiles: true };
  const instant = wanted instanceof Date ? wanted : now;
  if (customer === undefined) {
    return {
      ...withoutOmitted(await readQuery(deps, query, options)),
      at: instant,
      snapshots: {},
      feeds: [],
    };
  }

  const snapshots = await currentSnapshots(deps, { ...read, applications: 'SELECT 1' });
  const source = withoutOmitted(await readWithKey(deps, query, { key: customer, id: key }, options));
  const isDated = wanted === undefined ? source.columns.has('data_proposta') : wanted === 'application';
  if (isDated) {
    await requireApplicationDates(session, source, now);
  }

  const at = isDated ? 'application' : instant;
  const keyed = {
    relation: `(SELECT *, ${quoteName(key)} AS _id, ${keySql(quoteName(customer), {})} AS _cpf FROM ${source.relation})`,
    columns: source.columns,
  };
  const rows = await addFeatures(deps, keyed, { area, customer, features }, { at, snapshots, signal });
  const feeds = await Array.fromAsync(features, async (each, index) => {
    const relation = partRelation(session, sourcePart(index));
    return findFeedEnd(
      session,
      each,
      { relation, columns: await columnsOf(session, relation) },
      dayInBrazil(now),
    );
  });
  if (key !== customer) {
    return { ...rows, at, snapshots, feeds };
  }

  // The row key is the customer key column, which the feature join drops.
  return {
    relation: `(SELECT *, _id AS ${quoteName(key)} FROM ${rows.relation})`,
    columns: new Map([...rows.columns, [key, '']]),
    at,
    snapshots,
    feeds,
  };
};

type Gathering = Pick<BatchRequest, 'personIdKey'> & {
  readonly key: string | undefined;
  readonly copied: readonly CopiedColumn[];
};

const gatherRows = async (
  deps: TrainDeps,
  artefact: Artefact,
  source: Rows,
  { key, copied, personIdKey }: Gathering,
): Promise<void> => {
  const { characteristics } = artefact.card;
  const inputs = allInputs(artefact);
  requireColumns(
    '--from',
    source.columns,
    inputs.map(({ variable }) => variable),
  );
  requireExactCategories(
    { variables: Object.fromEntries(characteristics.map((each) => [each.variable, each])) },
    source.columns,
  );
  const values = [
    ...inputs.map(({ variable, kind }) => `${valueSql(variable, kind)} AS ${quoteName(variable)}`),
    ...[...ruleValues(artefact.knockOuts)].map(([name, sql]) => `${sql} AS ${quoteName(name)}`),
    `${instantOfRowSql(source)} AS _instante`,
    `(${['false', ...source.feeds.map((end) => hasStoppedSql(end, '_instante'))].join(' OR ')}) AS ${lacksFeed}`,
  ];
  values.push(`${artefact.customer === undefined ? 'false' : lacksKey} AS ${lacksKey}`);
  const id = scoresPeople(artefact) ? personIdSql(`lpad(_cpf::VARCHAR, 11, '0')`, personIdKey) : undefined;
  if (id) {
    // The feature join has already checked a key that is declared as a CPF.
    const isCpf = artefact.features?.[0]?.keyType === 'id' ? isValidKeySql('_cpf', {}) : `NOT ${lacksKey}`;
    values.push(`CASE WHEN ${isCpf} THEN ${id.sql} END AS _pessoa`);
  }
  values.push(...copied.map(({ sql, alias }) => `${sql} AS ${alias}`));

  const keyValue = key === undefined ? '(row_number() OVER ())' : quoteName(key);
  const { connection } = deps.session;
  await connection.run(
    `CREATE OR REPLACE TABLE ${people} AS SELECT ${keyValue}::VARCHAR AS _chave, ${values.join(', ')} FROM ${await withNumbers(deps.session, inputs, source)}`,
    id?.parameters,
  );
  const [keys] = await allRows(
    connection,
    `SELECT count(*) - count(DISTINCT _chave) AS repetidas FROM ${people}`,
  );
  if (Number(keys?.['repetidas']) > 0)
    throw new ExpectedError(
      `--key: ${key} is null or repeated in ${plainCount(Number(keys?.['repetidas']), 'row')}. Name a unique column.`,
    );
};

/** Scores the gathered rows into the DuckDB table `pontuadas`, and counts the decisions. */
const scoreRows = async (
  { session: { connection } }: TrainDeps,
  artefact: Artefact,
  { scores, copies }: { scores: Scores; copies: readonly CopiedColumn[] },
): Promise<Pick<BatchResult, 'rows' | 'approved' | 'referred' | 'knockedOut'>> => {
  const { calibration } = artefact;
  const evidence = [
    '_instante AS pontuado_em',
    ...evidenceColumns(artefact).map(
      ({ variable, column }) => `${quoteName(variable)} AS ${quoteName(column.name)}`,
    ),
    ...(scoresPeople(artefact) ? [`_pessoa AS ${personColumn.name}`] : []),
    ...copies.map((each) => `${each.alias} AS ${quoteName(each.name)}`),
  ];

  await connection.run(`CREATE OR REPLACE TABLE pontuadas AS
    SELECT _chave AS proposta_id, ${evidence.join(', ')}, _pontos::INT AS pontuacao,
      1 / (1 + exp(-${doubleSql(calibration.intercept)} - ${doubleSql(calibration.slope)} * _pontos)) AS probabilidade,
      _motivos AS motivos, _descricao AS motivos_descricao,
      ${unknownNamesSql(artefact)} AS desconhecidas, ${outOfRangeNamesSql(artefact)} AS fora_da_faixa,
      _decisao AS decisao, _regras AS regras
    FROM ${scoredSql(artefact, scores)}`);

  const [row] = await allRows(
    connection,
    `SELECT count(*) AS linhas, count(*) FILTER (decisao = 'aprovada') AS aprovadas,
       count(*) FILTER (decisao = 'encaminhada') AS encaminhadas,
       (SELECT count(*) FROM ${people} WHERE ${isKnockedOutSql(scores.knockOuts)}) AS eliminadas FROM pontuadas`,
  );
  return {
    rows: Number(row?.['linhas']),
    approved: Number(row?.['aprovadas']),
    referred: Number(row?.['encaminhadas']),
    knockedOut: Number(row?.['eliminadas']),
  };
};

/** The feeds that had stopped at the time of any gathered row. */
const stoppedFeeds = async (
  { session }: TrainDeps,
  feeds: readonly FeedEnd[],
): Promise<BatchResult['stoppedFeeds']> => {
  const stopped: Pick<FeedEnd, 'table' | 'lastDay'>[] = [];
  for (const end of feeds) {
    const sql = `SELECT 1 FROM ${people} WHERE ${lacksFeed} AND ${hasStoppedSql(end, '_instante')} LIMIT 1`;
    if ((await allRows(session.connection, sql)).length > 0) {
      stopped.push({ table: end.table, lastDay: end.lastDay });
    }
  }
  return stopped;
};

const scoreInRun = async (deps: TrainDeps, request: BatchRequest, run: LeasedRun): Promise<BatchResult> => {
  const { pool, session } = deps;
  const { version, table: name } = request;
  const { model, number, areaId } = version;
  const artefact = await loadWithCutOff(pool, model, number);

  const read = await readRows(deps, artefact, request, run);
  const source = { ...read, ...withVariableNames(allInputs(artefact), read) };
  const { declaration } = await readProvenance(pool, version);
  const key = await keyOf(session, source, declaration, request.key);
  const copied = key === undefined ? copiedColumns(source) : [];
  await gatherRows(deps, artefact, source, { ...request, key, copied });

  const { table, copies } = await openOutput(deps, name, artefact, copied);
  const scores = await scoresOf(deps, artefact);
  const spelled = { ...artefact, card: scores.card };
  const counts = await scoreRows(deps, spelled, { scores, copies });
  const stability = await stabilityOf(deps, spelled, 'pontuadas');

  const rows = `(SELECT *, ${quoteText(areaId)} AS area_id, ${quoteText(model)} AS modelo, ${number} AS versao,
    ${artefact.approve.from} AS corte FROM pontuadas)`;
  const change = await writeScores(deps, { name, table }, rows, { ...request, key, signal: run.signal });
  const at = read.at === 'application' ? read.at : read.at.toISOString();
  await commit(deps, { fence: run.fence, runId: run.runId }, [change], (tx) =>
    run.finish(tx, { counts, details: { at, snapshots: read.snapshots } }),
  );

  return {
    ...counts,
    key: key ?? null,
    featuresAt: artefact.customer === undefined ? null : at,
    stoppedFeeds: await stoppedFeeds(deps, read.feeds),
    ...stability,
  };
};

/**
 * Scores a query's rows and replaces those of the same keys in a lake table, in one commit, so running it twice is
 * harmless. The scores equal those of the API, but no applicant below the cut-off is approved for
 * exploration, and no decision or review is stored.
 * @throws ExpectedError if a column is missing, the key is not unique, or the table belongs to another writer
 */
export const scoreBatch = (deps: TrainDeps, request: BatchRequest): Promise<BatchResult> => {
  const { pool, clock } = deps;
  const { version, table, signal } = request;
  const input = { model: version.model, version: version.number };

  return runUnderLease(
    { pool, clock, signal },
    { kind: scoreKind, subject: table, source: 'lake', input },
    async (run) => {
      try {
        return await scoreInRun(deps, request, run);
      } catch (error) {
        // No later run on a wrongly named table would end its alert, and the person on call can do nothing about it.
        if (error instanceof TableOwnerError || error instanceof MixedScoresError) {
          await endRun(pool, run.runId, { ...failedEnd(error), details: { isRequesterError: true } });
        }
        throw error;
      }
    },
  );
};
