/**
 * What an alert's run or check found. It is read when a message is sent: as a metric label it would be unbounded,
 * and stored with the alert it would be visible to every area.
 */
import { failedSubjects } from '../platform/jobs/latest-runs.ts';
import { briefCause } from '../platform/jobs/outcomes/run-errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Alert } from './contract.ts';
import type { Labels } from './promql/values.ts';

type Finder = (db: Db, labels: Labels) => Promise<string | undefined>;

const failedRun: Finder = async (db, { kind = '', subject = '' }) => {
  const [latest, ...others] = await failedSubjects(db, { kind, subject });
  const { rows } = await db.query<{ runId: string; error: string | null }>(
    `SELECT run_id AS "runId", error FROM runs
     WHERE kind = $1 AND subject = $2 AND state = 'failed' AND NOT interactive ORDER BY seq DESC LIMIT 1`,
    [latest.kind, latest.subject],
  );
  const [run] = rows;
  if (!run) {
    return undefined;
  }

  const lines = [
    `Causa: ${briefCause(run.error ?? 'desconhecida')}`,
    `Detalhes: lastro runs show ${run.runId}`,
  ];
  if (others.length > 0) {
    lines.push(
      `Pedidos que falharam: ${others.length + 1}. Para vê-los: lastro runs --kind ${kind} --state failed`,
    );
  }
  return lines.join('\n');
};

/** Quotes an SQL string inside a double-quoted shell argument. */
const quoted = (text: string): string => `'${text.replaceAll("'", "''").replace(/["$`\\]/g, '\\$&')}'`;

const failedCheck: Finder = async (db, { pipeline = '', check = '' }) => {
  const { rows } = await db.query<{ outcome: string; count: number; shown: string | null }>(
    `SELECT outcome, failing_rows::float AS count, shown FROM pipeline_checks
     WHERE pipeline = $1 AND check_name = $2 AND outcome <> 'pass' ORDER BY checked_at DESC LIMIT 1`,
    [pipeline, check],
  );
  const [found] = rows;
  if (!found) return undefined;

  const command = (columns: string, table: string, limit: number): string =>
    `lastro sql "SELECT ${columns} FROM qualidade.${table} WHERE pipeline = ${quoted(pipeline)} AND verificacao = ${quoted(check)} ORDER BY verificado_em DESC LIMIT ${limit}"`;
  const result = `Detalhes: ${command('esperado, encontrado', 'resultados', 1)}`;
  if (found.outcome === 'error') return `A verificação não pôde ser executada.\n${result}`;

  return [
    ...(found.shown === null ? [] : [`Valores: ${found.shown}`]),
    found.count === 0
      ? result
      : `Linhas reprovadas: ${found.count}. Para vê-las: ${command('linha', 'linhas_reprovadas', found.count)}`,
  ].join('\n');
};

const transformAlert: Finder = async (db, { table, alert, key = '' }) => {
  const { rows } = await db.query<{ count: string; shown: string | null }>(
    'SELECT found_rows AS count, shown FROM transform_alerts WHERE table_name = $1 AND name = $2 AND key = $3',
    [table, alert, key],
  );
  const [found] = rows;
  if (!found) return undefined;

  const count = `Linhas encontradas: ${found.count}`;
  return found.shown === null ? count : `Valores: ${found.shown}\n${count}`;
};

/**
 * An alert without a title, as from an earlier release's rule file, stands for all findings of its severity. A finding
 * that has become critical is still a warning too.
 */
const modelFinding =
  (severity: Alert['severity']): Finder =>
  async (db, { model, title = '' }) => {
    const { rows } = await db.query<{ words: string }>(
      `SELECT words FROM model_reports, jsonb_to_recordset(report -> 'alerts') AS alert (severity text, title text, words text, escalated boolean)
       WHERE model = $1 AND (severity = $2 OR escalated) AND $3 IN ('', title)`,
      [model, severity, title],
    );
    return rows.map(({ words }) => words).join('\n') || undefined;
  };

const awaitingVersion: Finder = async (db, { model = '', version }) => {
  // Loaded on demand, so that the alert commands start without it.
  const { promotionWords } = await import('../models/models.ts');
  return (await promotionWords(db, model, Number(version))).join('\n') || undefined;
};

const finders = new Map<string, Finder>([
  ['RunFailed', failedRun],
  ['CheckFailed', failedCheck],
  ['TransformAlert', transformAlert],
  ['CreditModelOff', modelFinding('critical')],
  ['CreditModelWarning', modelFinding('warning')],
  ['CreditModelAwaits', awaitingVersion],
]);

/** Returns an alert's details, if any: why a run failed, or what a data check, a transform or a model's monitoring found. */
export const findingOf = async (
  db: Db,
  { name, labels }: Pick<Alert, 'name' | 'labels'>,
): Promise<string | undefined> => finders.get(name)?.(db, labels);

/** A credit model's owner may open the model's page, but not the operators' page that every message links to. */
const modelLink = ({ name, labels: { model } }: Alert, publicUrl: string): string | undefined =>
  name.startsWith('CreditModel') && model
    ? `Ver o modelo: ${publicUrl}/portal/modelos/${encodeURIComponent(model)}`
    : undefined;

/** Adds an open alert's finding, and the page that shows it, to its description. */
export const withFinding = async (db: Db, alert: Alert, publicUrl: string): Promise<Alert> => {
  if (alert.state === 'resolved') return alert;

  const details = [await findingOf(db, alert), modelLink(alert, publicUrl)].filter(Boolean);
  if (details.length === 0) return alert;

  const description = [alert.annotations['description'], ...details].filter(Boolean).join('\n');
  return { ...alert, annotations: { ...alert.annotations, description } };
};
