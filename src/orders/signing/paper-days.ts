import type { Principal } from '../../platform/http/auth.ts';
import { requireSecondPerson } from '../../platform/identity/same-person.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay, startOfDay } from '../../shared/local-days.ts';
import type { OrderFacts } from '../assembly/facts.ts';
import { factsAt, type HistoryDeps, type SourceHistory } from './source-history.ts';
import type { Sources } from './sufficiency.ts';

// A signature on paper has a day but no hour, and that day may precede the order.

/** A day further back than this is taken for a mistyped year. */
const maxYears = 5;

/** Says what is wrong with the day of a signature on paper, if anything. */
export const problemOfDay = (day: string, now: Date): string | undefined => {
  const today = dayInBrazil(now);
  const earliest = `${Number(today.slice(0, 4)) - maxYears}${today.slice(4)}`;
  return day >= earliest && day <= today
    ? undefined
    : `expected a day within the last ${maxYears} years, found ${day}`;
};

export type Moment = { at: Date; facts: Sources<OrderFacts> };

/**
 * Returns the moments at which a signature of this day is evaluated, latest first: the end of the day or the
 * report, the order's decision if it was on that day, and the start of the day.
 */
export const momentsOfDay = async (
  deps: HistoryDeps,
  history: SourceHistory,
  {
    day,
    document,
    decidedAt,
    reportedAt,
  }: { day: string; document: string; decidedAt: Date; reportedAt: Date },
): Promise<Moment[]> => {
  const end = new Date(Math.min(Date.parse(endOfDay(day)) - 1, +reportedAt));
  const instants = [end, ...(dayInBrazil(decidedAt) === day ? [decidedAt] : []), new Date(startOfDay(day))];

  const moments: Moment[] = [];
  for (const at of instants) {
    const factsFor = at < decidedAt ? factsAt(deps, history, decidedAt, at) : factsAt(deps, history, at);
    moments.push({ at, facts: await factsFor(document) });
  }
  return moments;
};

/**
 * Keeps whoever recorded a signature on paper from reviewing the order while that signature is unconfirmed.
 * @throws Problem `second-person-required`
 */
export const requireOtherThanRecorder = async (
  db: Db,
  reviewer: Principal,
  orderKey: string,
): Promise<void> => {
  const { rows } = await db.query<{ recorder: string }>(
    `SELECT DISTINCT informada_por AS recorder FROM assinaturas
     WHERE envelope_id = $1 AND informada_por IS NOT NULL AND motivo_recusa = 'unconfirmed'`,
    [orderKey],
  );
  for (const { recorder } of rows)
    await requireSecondPerson(
      db,
      reviewer,
      recorder,
      'Whoever recorded a signature on paper cannot confirm it.',
    );
};
