import { stageJson } from '../../lake/lake.ts';
import { allRows } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { minIdAt } from '../../shared/ids.ts';
import { failedRules } from '../knock-outs/rules.ts';
import type { Person } from '../scorecard/scorecard.ts';
import { type PeopleDeps, people } from '../training/people.ts';
import { approvalSql } from '../training/referral.ts';
import type { Scores } from '../training/scores.ts';
import { driftOf, inBaselineSql, type Watched } from './drift.ts';
import { scorePsi } from './figures.ts';
import type { Drift, Live } from './report.ts';
import { rulesInDecisions } from './rule-figures.ts';

const dayMs = 86_400_000;

/**
 * The candidate periods, in days, over which recent decisions are measured. The shortest one with enough
 * decisions is used, so that one bad day of a busy model is not diluted by a good week.
 */
const windowDays = [1, 7, 30];
const enoughDecisions = 200;
const maxDecisions = 50_000;

type Scope = { readonly model: string; readonly number: number; readonly until: Date };

/** Decision ids sort by time, so the index on model and id also serves time ranges. */
const idAt = (until: Date, daysBefore: number): string =>
  minIdAt('dec', new Date(until.getTime() - daysBefore * dayMs));

type Decision = { score: number; referred: boolean; variables: Person };

const recentDecisions = async (
  db: Db,
  { model, number, until }: Scope,
): Promise<{ days: number; rows: Decision[] }> => {
  let found = { days: 0, rows: [] as Decision[] };
  for (const days of windowDays) {
    const { rows } = await db.query<Decision>(
      `SELECT pontuacao AS score, encaminhada AS referred, variaveis AS variables FROM decisoes_credito
       WHERE modelo = $1 AND versao = $2 AND decisao_id >= $3 AND decisao_id < $4 ORDER BY decisao_id DESC LIMIT $5`,
      [model, number, idAt(until, days), idAt(until, 0), maxDecisions],
    );
    found = { days, rows };
    if (rows.length >= enoughDecisions) break;
  }
  return found;
};

const variableDrift = async (
  deps: PeopleDeps,
  watched: Watched,
  rows: readonly Decision[],
): Promise<Drift[]> => {
  const { characteristics } = watched.artefact.card;
  const lineOf = ({ variables }: Decision): string =>
    JSON.stringify(
      Object.fromEntries(
        characteristics.map(({ variable, kind }) => {
          const value = variables[variable] ?? null;
          return [variable, value === null || kind === 'number' ? value : String(value)];
        }),
      ),
    );
  const columns = characteristics.map(({ variable, kind }) => [
    variable,
    kind === 'number' ? 'DOUBLE' : 'VARCHAR',
  ]);
  await stageJson(deps.session, {
    table: 'decisoes',
    columns: Object.fromEntries(columns),
    lines: rows.map(lineOf),
  });
  return driftOf(deps, watched, '(SELECT *, 1 AS _amostra FROM decisoes)');
};

/**
 * Returns the share of the baseline's applicants that today's cut-off would approve, or null if those
 * months are no longer in the data.
 */
const expectedApproval = async (
  { session }: PeopleDeps,
  watched: Watched,
  scores: Scores,
): Promise<number | null> => {
  const [row] = await allRows(
    session.connection,
    `SELECT weighted_avg(${approvalSql(watched.artefact, scores)}::INT, _amostra) AS taxa
     FROM ${people} WHERE ${inBaselineSql(watched)}`,
  );
  return (row?.['taxa'] as number | null) ?? null;
};

const volumeOf = async (db: Db, { model, until }: Scope): Promise<Live['volume'] | undefined> => {
  const edge = async (order: 'ASC' | 'DESC'): Promise<Date | undefined> => {
    const { rows } = await db.query<{ at: Date }>(
      `SELECT data_decisao AS at FROM decisoes_credito WHERE modelo = $1 AND decisao_id < $2 ORDER BY decisao_id ${order} LIMIT 1`,
      [model, idAt(until, 0)],
    );
    return rows[0]?.at;
  };
  const [first, last] = [await edge('ASC'), await edge('DESC')];
  if (!first || !last) return undefined;
  const count = async (end: Date, fromDays: number, toDays: number): Promise<number> => {
    const { rows } = await db.query<{ count: number }>(
      'SELECT count(*)::int FROM decisoes_credito WHERE modelo = $1 AND decisao_id >= $2 AND decisao_id < $3',
      [model, idAt(end, fromDays), idAt(end, toDays)],
    );
    return rows[0]?.count ?? 0;
  };
  const weeksBefore = Math.min(4, Math.floor((until.getTime() - first.getTime()) / (7 * dayMs)) - 1);
  return {
    lastDecisionAt: last.toISOString(),
    silentDays: (until.getTime() - last.getTime()) / dayMs,
    dailyBeforeLast: (await count(last, 28, 0)) / 28,
    lastWeek: await count(until, 7, 0),
    usualWeek: weeksBefore < 1 ? null : (await count(until, 7 + 7 * weeksBefore, 7)) / weeksBefore,
  };
};

const monthsOf = async (db: Db, { model, until }: Scope): Promise<Live['months']> => {
  const { rows } = await db.query<Live['months'][number]>(
    `SELECT date_trunc('month', data_decisao AT TIME ZONE 'America/Sao_Paulo')::date::text AS month, count(*)::int AS decisions,
       count(*) FILTER (WHERE decisao = 'aprovada')::int AS approved, count(*) FILTER (WHERE encaminhada)::int AS referred,
       coalesce(sum(valor_solicitado) FILTER (WHERE decisao = 'aprovada'), 0)::float8 AS "approvedCents"
     FROM decisoes_credito WHERE modelo = $1 AND decisao_id >= $2 AND decisao_id < $3 GROUP BY 1 ORDER BY 1`,
    [model, idAt(until, 731), idAt(until, 0)],
  );
  return rows;
};

/**
 * Measures the decisions made over HTTP before `until`. Returns null if there were none. The DuckDB session
 * must already have the applicants table `pessoas`.
 */
export const measureLive = async (
  deps: PeopleDeps & { readonly pool: Db },
  scope: Scope,
  watched: Watched,
  scores: Scores,
): Promise<Live | null> => {
  const volume = await volumeOf(deps.pool, scope);
  if (!volume) return null;
  const { artefact } = watched;
  const { days, rows } = await recentDecisions(deps.pool, scope);
  const shareOf = (holds: (row: Decision) => boolean): number => rows.filter(holds).length / rows.length;
  const isApprovable = ({ score, referred, variables }: Decision): boolean =>
    !referred && score >= artefact.approve.from && failedRules(artefact, variables).length === 0;

  const recent =
    rows.length === 0
      ? null
      : {
          days,
          decisions: rows.length,
          approvalRate: shareOf(isApprovable),
          expectedApprovalRate: await expectedApproval(deps, watched, scores),
          referralRate: shareOf(({ referred }) => referred),
          ...scorePsi(
            rows.map(({ score }) => ({ score, people: 1 })),
            artefact,
          ),
          drift: await variableDrift(deps, watched, rows),
          ...(artefact.knockOuts && {
            knockOuts: rulesInDecisions(
              artefact.knockOuts,
              rows.map(({ variables }) => variables),
            ),
          }),
        };
  return { volume, recent, months: await monthsOf(deps.pool, scope) };
};
