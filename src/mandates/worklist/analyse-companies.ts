import type { Pool } from 'pg';
import { transaction } from '../../platform/postgres/pool.ts';
import { version } from '../../platform/version.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { analyse } from '../analysis/analyse.ts';
import { hasNoSigners } from '../analysis/signing.ts';
import { lookAheadDays } from '../analysis/tasks.ts';
import type { Setting } from '../doubts/open-doubts.ts';
import { openReadings } from '../doubts/open-readings.ts';
import { addDays, earliest } from '../model/instruments.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { catalogInForce } from '../source/stored-partners.ts';
import { overviewOf } from '../view/company.ts';
import { type End, endsOf, restrictionStartsOf, statesOf } from '../view/ends.ts';
import { momentOf, type Records, readRecordsAt } from '../view/reading.ts';
import { renewalsOf } from '../view/renewals.ts';
import { questionsOf, readingRef } from './questions.ts';
import { vacantTerms, withoutRepeats } from './terms.ts';

export type AnalysisDeps = {
  db: Pool;
  clock: () => Date;
  /**
   * Called for a company whose analysis threw an error. The work list then shows its signing quorum as
   * unknown.
   */
  onFailure: (cnpj: string, error: unknown) => void;
};

/** A row of `mandate_work_items`. */
type Item = { list: string; day: string; kind: string; ref: string; loses_quorum: boolean | null };

/** A company's work list items, and the day on which it must be analysed again, if any. */
type Outlook = { items: Item[]; due: string | undefined };

const batchSize = 200;

/**
 * A company's analysis covers 30 days more than the work list looks ahead, so that its result stays valid for
 * at least a month.
 */
const horizonDays = lookAheadDays + 30;

/**
 * Returns a function that reports whether, at a given instant, any act of the company is left without enough
 * representatives to sign it. That function returns null if the analysis was inconclusive.
 */
const findLosses = async (
  { onFailure }: AnalysisDeps,
  { own, holdings, implied }: Records,
  { ends, now }: { ends: string[]; now: Date },
): Promise<(at: string) => boolean | null> => {
  try {
    const input = caseOf(mandateAsWritten(own, holdings, implied), now.toISOString(), openIds());
    const found = await analyse('work-list', 'losses', { input, ends });
    return (at) => found?.losses.includes(at) || (found?.isWhole ? false : null);
  } catch (error) {
    onFailure(own.content.cnpj, error);
    return () => null;
  }
};

/**
 * Returns a work list item if a suspension, a death or a past revocation leaves nobody to sign. The expiry checks look
 * only at dates ahead, and so miss them.
 */
const currentLosses = async ({ onFailure }: AnalysisDeps, records: Records, now: Date): Promise<Item[]> => {
  const hasAbsence = [records.own, ...records.holdings.values()].some(
    ({ content, deceased = [] }) =>
      deceased.length > 0 ||
      content.people?.some(({ suspended }) => suspended) ||
      statesOf(content, now).people.some(({ state }) => state === 'revoked'),
  );
  if (!hasAbsence) return [];

  try {
    const { signing, isWhole } = await overviewOf(records, now, 'work-list');
    const item = { list: 'vacant', day: dayInBrazil(now), kind: 'quorum', ref: 'now', loses_quorum: true };
    return isWhole && hasNoSigners(signing) ? [item] : [];
  } catch (error) {
    onFailure(records.own.content.cnpj, error);
    return [];
  }
};

const outlookOf = async (deps: AnalysisDeps, records: Records | null, now: Date): Promise<Outlook> => {
  if (!records || records.own.content.active === false) return { items: [], due: undefined };
  const today = dayInBrazil(now);
  const horizon = addDays(today, horizonDays);
  const isNear = ({ day }: End): boolean => day >= today && day <= horizon;
  const own = endsOf(records.stored.content);
  const ofHoldings = [...records.holdings.values()].flatMap(({ content }) => [
    ...endsOf(content),
    ...restrictionStartsOf(content),
  ]);
  const all = [...own, ...restrictionStartsOf(records.own.content), ...ofHoldings];
  const next = earliest(...all.filter(({ day }) => day > horizon).map(({ day }) => day));
  const due = next && addDays(next, -lookAheadDays);
  // When a corporate approval expires, orders only go to a reviewer, so the expiry does not count as a loss
  // of signing quorum.
  const decisive = all.filter((end) => isNear(end) && end.kind !== 'approval');
  const ends = [...new Set(decisive.map(({ at }) => at))];
  const loses = ends.length > 0 ? await findLosses(deps, records, { ends, now }) : () => false;
  // Skips terms of office, instruments, rules and approvals that were revoked earlier today, which would
  // otherwise appear valid until the end of the day.
  const ahead = own.filter((end) => isNear(end) && new Date(end.at) > now);
  const isRenewed = renewalsOf(records.own.content, now);
  const unrenewed = ahead.filter((end) => !isRenewed(end));
  // If nobody can sign already, an expiry loses nothing more, but there is no quorum after it either.
  const current = await currentLosses(deps, records, now);
  const lapses = withoutRepeats(records.own.content, unrenewed).map(({ day, kind, index, at }) => ({
    list: 'lapses',
    day,
    kind,
    ref: String(index),
    loses_quorum: kind !== 'approval' && (current.length > 0 || loses(at)),
  }));
  const losses = [...Map.groupBy(decisive, ({ day }) => day)].flatMap(([day, ofDay]) => {
    const outcomes = ofDay.map(({ at }) => loses(at));
    if (outcomes.every((outcome) => outcome === false)) return [];
    const kind = ofDay.every((end) => ofHoldings.includes(end)) ? 'holding' : 'quorum';
    return [{ list: 'quorum', day, kind, ref: '', loses_quorum: outcomes.includes(true) || null }];
  });
  // The lapses are read from today on, so these past days have a list of their own.
  const vacant = vacantTerms(records.stored.content, now).map(({ day, kind, index, isLast }) => ({
    list: 'vacant',
    day,
    kind,
    ref: String(index),
    loses_quorum: isLast || null,
  }));

  // A term may leave its role vacant, so the company is analysed again on the day after it ends.
  const nextTerm = ahead.find(({ kind }) => kind === 'term');
  const isUnknown = ends.some((at) => loses(at) === null);
  return {
    items: [...lapses, ...vacant, ...current, ...losses],
    due:
      isUnknown || current.length > 0
        ? addDays(today, 2)
        : earliest(due, nextTerm && addDays(nextTerm.day, 2)),
  };
};

/** Adds what a person should settle or check. */
const withQuestions = async (
  { onFailure }: AnalysisDeps,
  outlook: Outlook,
  { stored: { content: company }, own, holdings }: Records,
  changedOn: string,
  setting: Setting,
): Promise<Outlook> => {
  const item = (kind: string, day: string, ref = ''): Item => ({
    list: 'questions',
    day,
    kind,
    ref,
    loses_quorum: false,
  });

  try {
    const readings = await openReadings({ own: { ...own, content: company }, holdings }, setting);
    const refs = [...questionsOf(company, setting.now), ...new Set(readings.map(readingRef))];
    return { ...outlook, items: [...outlook.items, ...refs.map((ref) => item('clause', changedOn, ref))] };
  } catch (error) {
    onFailure(company.cnpj, error);
    return outlook;
  }
};

// A locked row means that another transaction is requesting a new analysis of the company, so the result just
// computed is stale and is skipped.
const claimSql = `
  SELECT a.cnpj FROM mandate_analyses a JOIN unnest($1::text[], $2::uuid[]) AS r (cnpj, token)
    ON a.cnpj = r.cnpj COLLATE "C" AND a.token = r.token
  FOR UPDATE OF a SKIP LOCKED`;

const insertSql = `
  INSERT INTO mandate_work_items (list, day, cnpj, kind, ref, loses_quorum)
  SELECT * FROM json_to_recordset($2) AS r (list text, day date, cnpj text, kind text, ref text, loses_quorum boolean)
  UNION ALL
  SELECT 'waiting', (enviado_em AT TIME ZONE 'America/Sao_Paulo')::date, parte, 'document', hash_sha256, false
  FROM documentos_mandato d WHERE parte = ANY ($1) AND pelo_cliente AND NOT EXISTS (
    SELECT FROM versoes_mandato v WHERE v.tipo = 'companies' AND v.chave = d.parte
      AND (v.documento = d.hash_sha256 OR strpos(v.conteudo, d.hash_sha256) > 0))
  ON CONFLICT DO NOTHING`;

const rescheduleSql = `
  WITH next AS (SELECT cnpj COLLATE "C" AS cnpj, due FROM unnest($1::text[], $2::date[]) AS r (cnpj, due)),
    done AS (DELETE FROM mandate_analyses a USING next n WHERE a.cnpj = n.cnpj AND n.due IS NULL)
  UPDATE mandate_analyses a SET due = n.due, token = gen_random_uuid() FROM next n
  WHERE a.cnpj = n.cnpj AND n.due IS NOT NULL`;

type Analysed = Outlook & { cnpj: string; token: string };

/**
 * Replaces the work list items of the analysed companies, except those whose records changed during the
 * analysis.
 */
const store = (db: Pool, analysed: readonly Analysed[]): Promise<number> =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<{ cnpj: string }>(claimSql, [
      analysed.map(({ cnpj }) => cnpj),
      analysed.map(({ token }) => token),
    ]);
    const current = analysed.filter((one) => rows.some(({ cnpj }) => cnpj === one.cnpj));
    const keys = current.map(({ cnpj }) => cnpj);
    const items = current.flatMap(({ cnpj, items: own }) => own.map((item) => ({ cnpj, ...item })));
    await tx.query('DELETE FROM mandate_work_items WHERE cnpj = ANY ($1)', [keys]);
    await tx.query(insertSql, [keys, JSON.stringify(items)]);
    await tx.query(rescheduleSql, [keys, current.map(({ due }) => due ?? null)]);
    return keys.length;
  });

/** Queues every company once per release, because a new release may read the same records differently. */
const requestAfterUpgradeSql = `
  WITH first_run AS (INSERT INTO analysed_releases VALUES ($1) ON CONFLICT DO NOTHING RETURNING release)
  SELECT request_mandate_analyses(ARRAY(SELECT chave FROM mandatos WHERE tipo = 'companies')) FROM first_run`;

/** Returns the day on which each company's record last changed, by CNPJ. */
const readChangeDays = async (db: Pool, cnpjs: string[]): Promise<Map<string, string>> => {
  const { rows } = await db.query<{ cnpj: string; changedAt: Date }>(
    `SELECT chave AS cnpj, alterado_em AS "changedAt" FROM mandatos WHERE tipo = 'companies' AND chave = ANY ($1)`,
    [cnpjs],
  );
  return new Map(rows.map(({ cnpj, changedAt }) => [cnpj, dayInBrazil(changedAt)]));
};

/**
 * Updates the work list for companies whose records changed, or whose next expiry (of a term of office, for
 * example) comes within the list's 90 days by tomorrow. Returns the number analysed. It is safe to interrupt,
 * and to run in several processes.
 */
export const analyseCompanies = async (
  deps: AnalysisDeps,
  hasTime = (): boolean => true,
): Promise<number> => {
  const { db, clock } = deps;
  await db.query(requestAfterUpgradeSql, [version]);

  let total = 0;
  while (hasTime()) {
    const now = clock();
    const { rows } = await db.query<{ cnpj: string; token: string }>(
      `SELECT cnpj, token FROM mandate_analyses WHERE due <= $1::date + 1 ORDER BY due, cnpj LIMIT ${batchSize}`,
      [dayInBrazil(now)],
    );
    if (rows.length === 0) break;
    const moment = momentOf(now, undefined, 'stored');
    const records = await Promise.all(rows.map(({ cnpj }) => readRecordsAt(db, cnpj, moment)));
    const changeDays = await readChangeDays(
      db,
      rows.map(({ cnpj }) => cnpj),
    );
    const setting = { powers: (await catalogInForce(db)).powers, now, caller: 'work-list' };
    const analysed: Analysed[] = [];
    for (const [index, row] of rows.entries()) {
      const outlook = await outlookOf(deps, records[index] ?? null, now);
      const [found, changedOn] = [records[index], changeDays.get(row.cnpj)];
      const isOpen = found && changedOn && found.own.content.active !== false;
      analysed.push({
        ...row,
        ...(isOpen ? await withQuestions(deps, outlook, found, changedOn, setting) : outlook),
      });
      if (!hasTime()) break;
    }
    const stored = await store(db, analysed);
    if (stored === 0) break;
    total += stored;
  }
  return total;
};
