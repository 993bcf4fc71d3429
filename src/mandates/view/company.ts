import type { Pool } from 'pg';
import type { Approval } from '../../partners/contract.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { isDoubtText } from '../../shared/wording/doubts.ts';
import { nameKey } from '../../shared/wording/mandates.ts';
import { analyse } from '../analysis/analyse.ts';
import type { Condition } from '../analysis/conditions.ts';
import { mergeRows } from '../analysis/merge.ts';
import type { SigningRow } from '../analysis/signing.ts';
import { lookAheadDays } from '../analysis/tasks.ts';
import { openDoubts } from '../doubts/open-doubts.ts';
import { documentsUsed } from '../model/check.ts';
import { endingSubDelegations } from '../model/deaths.ts';
import { type Mandate, mandateAsWritten, mandateOf } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { isQuestion } from '../model/reading/implied-acts.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import type { Company } from '../model/schema.ts';
import { contains, lastDayOf, spanOf } from '../model/terms.ts';
import { readStoredAnswers } from '../store/answers.ts';
import { listDocuments, type StoredDocument } from '../store/documents.ts';
import { readStoredCatalog } from '../store/records.ts';
import { endsOf, ruleName, statesOf, subjectOf } from './ends.ts';
import { type AskedMoment, findMoment, type Records, readRecordsAt } from './reading.ts';
import { renewalsOf } from './renewals.ts';
import { rulebookOf } from './rulebook.ts';
import type { CompanyView } from './schema.ts';

/**
 * The viewer's permissions. `areas` lists the bank departments whose orders are visible: null means all, and
 * an empty list none. Clients do not see the bank's notes.
 */
export type Viewer = { isClient: boolean; areas: readonly string[] | null };

/**
 * The names of powers, platforms and signature methods, by key. The three may share a key, which then names the power,
 * so the other two are also listed under `nameKey`.
 */
export const readKeyNames = async (db: Db): Promise<Record<string, string>> => {
  const { powers, platforms, signatureMethods } = withBuiltIn(await readStoredCatalog(db));

  return Object.fromEntries([
    ...[...signatureMethods, ...platforms, ...powers].map(({ key, name }) => [key, name]),
    ...platforms.map(({ key, name }) => [nameKey('platforms', key), name]),
    ...signatureMethods.map(({ key, name }) => [nameKey('signatureMethods', key), name]),
  ]);
};

/**
 * Returns functions that map the person ids in a quorum analysis (who may sign with whom) to the
 * representatives' names.
 */
export const namesOf = (mandates: readonly Mandate[], idOf: (document: string) => string) => {
  const names = new Map(
    mandates
      .flatMap(({ representatives }) => representatives)
      .map(({ document, name }) => [idOf(document), name]),
  );
  const nameOf = (id: string): string => names.get(id) ?? id;
  return { nameOf, named: (sets: readonly string[][]): string[][] => sets.map((set) => set.map(nameOf)) };
};

const ofDoubt: Condition = { kind: 'fact', text: 'revisão de uma dúvida do cadastro' };

/** A table would repeat a doubt's sentence for each act and combination, so it only refers to the doubts. */
const briefly = (conditions: readonly Condition[]): Condition[] => [
  ...new Set(conditions.map((one) => (isDoubtText(one.text) ? ofDoubt : one))),
];

/** Replaces the person ids in a signing table with names. */
export const withNames = (
  rows: readonly SigningRow[],
  named: ReturnType<typeof namesOf>['named'],
): SigningRow[] =>
  rows.map((row) => ({
    ...row,
    combinations: named(row.combinations),
    conditional: named(row.conditional),
    subjectTo: row.subjectTo.map((one) => ({
      conditions: briefly(one.conditions),
      combinations: named(one.combinations),
    })),
  }));

/**
 * Returns the state (in force, expired, …) of each entry of a company's record. A representative also gets a
 * `doubt` if their personal record shows death or incapacity.
 */
export const statesWithDoubts = ({ stored, own }: Records, at: Date): CompanyView['states'] => {
  const states = statesOf(endingSubDelegations(stored.content, own.deathDays), at, own.deceased);
  const people = states.people.map((state, index) => {
    const written = stored.content.people?.[index]?.reservations?.length ?? 0;
    const doubt = own.content.people?.[index]?.reservations?.[written];
    return doubt ? { ...state, doubt } : state;
  });
  return { ...states, people };
};

/**
 * Returns a company's mandate now or at the end of `day`, or in one `version`, or null if there is none. `reading` selects the
 * version that was stored on that day (`stored`), or that version corrected by the start, end and revocation
 * dates entered since (`known`).
 */
export const readCompanyView = async (
  { db, clock, caller = '' }: { db: Pool; clock: () => Date; caller?: string },
  cnpj: string,
  { viewer, ...asked }: AskedMoment & { viewer: Viewer },
): Promise<CompanyView | null> => {
  const moment = await findMoment(db, cnpj, asked, clock());
  const records = moment && (await readRecordsAt(db, cnpj, moment));
  if (!moment || !records) return null;

  const { at, isToday, reading } = moment;
  const own = records.stored;
  const [names, documents, history, pendingChanges, orders, kept] = await Promise.all([
    readKeyNames(db),
    listDocuments(db, cnpj),
    readHistory(db, cnpj, viewer),
    viewer.isClient ? [] : readPending(db, cnpj),
    readOrders(db, cnpj, viewer.areas),
    viewer.isClient || !isToday ? [] : readStoredAnswers(db, { party: cnpj, at }),
  ]);
  const { powers } = withBuiltIn(await readStoredCatalog(db));
  const doubts = viewer.isClient ? [] : await openDoubts(records, { powers, now: at, caller });
  return {
    version: own.version,
    day: dayInBrazil(at),
    reading,
    isBeforeRecord: records.isBeforeRecord,
    record: own.content,
    states: statesWithDoubts(records, at),
    names,
    ...(await overviewOf(records, at, caller)),
    ...(records.own.content.active !== false && {
      rulebook: rulebookOf(mandateAsWritten(records.own, records.holdings, records.implied), names, at),
    }),
    ...(doubts.length > 0 && { doubts }),
    keptAnswers: kept.flatMap((approval) => {
      if (!('settlement' in approval) || (viewer.areas && !viewer.areas.includes(approval.areaId ?? '')))
        return [];
      const { id, maxCents, contractId, powers, to, reviewer, reviewerName, document } = approval;
      const { text = null, outcome = null } = approval.settlement as { text?: string; outcome?: string };
      const terms = { power: powers?.[0] ?? '', until: lastDayOf(to ?? ''), maxCents, contractId };
      return [
        {
          id,
          text,
          outcome,
          ...terms,
          reviewer: reviewerName ?? reviewer,
          document: document?.sha256 ?? null,
        },
      ];
    }),
    documents: viewer.isClient ? clientDocuments(own.content, documents) : documents,
    history,
    pendingChanges,
    orders,
  };
};

/**
 * A client sees the documents that the company uploaded or that its mandate cites, but not those that
 * reviewers attached.
 */
export const clientDocuments = (
  company: Company | undefined,
  documents: readonly StoredDocument[],
): CompanyView['documents'] => {
  const cited = new Set(documentsUsed(company).map(({ text }) => text));
  return documents
    .filter(({ byClient, sha256 }) => byClient || cited.has(`sha256:${sha256}`))
    .map((document) => (document.byClient ? document : { ...document, uploadedBy: null }));
};

/**
 * Whether a corporate approval that a rule requires (`fact`) is in force. A refusal overrides an approval if
 * it covers all of that approval's amounts, contracts and powers.
 */
const isOnRecord = ({ approvals }: Mandate, fact: string, at: Date): boolean => {
  const inForce = approvals
    .filter((one) => 'fact' in one)
    .filter((one) => one.fact === fact && contains(spanOf(one), at.getTime()));
  const covers = (refusal: Approval, approval: Approval): boolean =>
    (refusal.maxCents ?? Infinity) >= (approval.maxCents ?? Infinity) &&
    (refusal.contractId === null || refusal.contractId === approval.contractId) &&
    (refusal.powers === null || !!approval.powers?.every((power) => refusal.powers?.includes(power)));
  return inForce.some((one) => one.holds && !inForce.some((other) => !other.holds && covers(other, one)));
};

export const tooSlow = (): Problem =>
  new Problem('unavailable', 'Listing who may sign for this company took too long. Try again shortly.', {
    headers: { 'retry-after': '5' },
  });

/**
 * Returns who may sign which acts for a company at an instant, and what in its mandate expires in the
 * following 90 days.
 * @throws Problem `unavailable` if the machine is too busy, since an empty list would say that nobody may sign
 */
export const overviewOf = async (
  { own, holdings, implied }: Pick<Records, 'own' | 'holdings' | 'implied'>,
  at: Date,
  caller: string,
): Promise<Pick<CompanyView, 'signing' | 'mergedSigning' | 'isWhole' | 'lapses' | 'facts'>> => {
  if (own.content.active === false)
    return { signing: [], mergedSigning: [], isWhole: true, lapses: [], facts: [] };
  const mandate = mandateOf(own, holdings, implied);
  const horizon = dayInBrazil(new Date(at.getTime() + lookAheadDays * 86_400_000));
  const ending = [own, ...(own.headOffice ? [own.headOffice] : []), ...holdings.values()]
    .flatMap(({ content }) => endsOf(content).map((end) => ({ ...end, ...subjectOf(content, end), content })))
    .filter((end) => new Date(end.at) > at && end.day <= horizon)
    .sort((one, other) => one.day.localeCompare(other.day));
  const idOf = openIds();
  const input = caseOf(mandate, at.toISOString(), idOf);
  const found = await analyse(caller, 'overview', {
    input,
    approvals: mandate.approvals,
    ends: [...new Set(ending.map((end) => end.at))],
  });
  if (!found) throw tooSlow();

  const { named } = namesOf([mandate], idOf);
  const signing = withNames(found.rows, named);
  const { isWhole } = found;
  const renewals = new Map(
    [own, ...holdings.values()].map(({ content }) => [content, renewalsOf(content, at)]),
  );
  const needsAction = (end: (typeof ending)[number]): boolean => !renewals.get(end.content)?.(end);
  return {
    signing,
    mergedSigning: mergeRows(signing),
    isWhole,
    // The expiry of a legal instrument is not listed itself; the terms of office, rules and approvals that
    // end with it are.
    lapses: ending.filter(needsAction).flatMap(({ kind, day, name, role, at: end, content, index }) =>
      kind === 'instrument'
        ? []
        : [
            {
              kind,
              day,
              name,
              role,
              ...(kind === 'rule' && { what: ruleName(content, index) }),
              losesQuorum: kind !== 'approval' && (found.losses.includes(end) ?? false),
            },
          ],
    ),
    facts: mandate.facts
      .filter(({ id }) => !isQuestion(id))
      .map(({ id, text = id }) => ({
        id,
        text,
        isOnRecord: isOnRecord(mandate, id, at),
      })),
  };
};

/** SQL for `{ id, name }` of the subject in a column, or NULL. */
export const actorSql = (column: string): string =>
  `CASE WHEN ${column} IS NOT NULL THEN json_build_object('id', ${column},
     'name', (SELECT nome FROM usuarios_portal WHERE usuario_id = ${column})) END`;

/** Returns a company's versions below the number `before`, newest first. A client is not told who changed it, or why. */
export const readHistory = async (
  db: Db,
  cnpj: string,
  { isClient, before, limit = 100 }: { isClient: boolean; before?: number | undefined; limit?: number },
): Promise<CompanyView['history']> => {
  const { rows } = await db.query<Omit<CompanyView['history'][number], 'since'> & { since: Date }>(
    `SELECT versao AS version, vigente_desde AS since, ${actorSql('autor')} AS author, ${actorSql('aprovador')} AS approver,
       motivo AS reason, documento AS document, apagado_em IS NOT NULL AS "isErased", correcao AS "isCorrection",
       (SELECT alteracao_id FROM alteracoes_mandato a WHERE a.alteracao_id = v.alteracao_id) AS "changeId"
     FROM versoes_mandato v WHERE tipo = 'companies' AND chave = $1 AND coalesce(versao < $2, true)
     ORDER BY versao DESC LIMIT $3`,
    [cnpj, before, limit],
  );

  const withheld = { author: null, approver: null, reason: null, document: null, changeId: null };
  return rows.map((row) => ({ ...row, since: row.since.toISOString(), ...(isClient && withheld) }));
};

const readPending = async (db: Db, cnpj: string): Promise<string[]> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT alteracao_id AS id FROM alteracoes_mandato WHERE situacao = 'pending' AND $1 = ANY (chaves) ORDER BY 1 LIMIT 20`,
    [`companies ${cnpj}`],
  );
  return rows.map(({ id }) => id);
};

const readOrders = async (db: Db, cnpj: string, areas: Viewer['areas']): Promise<CompanyView['orders']> => {
  const { rows } = await db.query<Omit<CompanyView['orders'][number], 'createdAt'> & { createdAt: Date }>(
    `SELECT envelope_id AS "orderKey", contrato_id AS "contractId", poder AS power, valor_centavos::float8 AS "amountCents",
       CASE WHEN verdict IN ('quorum', 'no_quorum') THEN verdict WHEN is_undecided OR is_open THEN 'open' ELSE 'closed' END AS outcome,
       state, data_criacao AS "createdAt"
     FROM order_states WHERE requisitante_id = $1 AND ($2::text[] IS NULL OR area_id = ANY ($2))
     ORDER BY envelope_id DESC LIMIT 10`,
    [cnpj, areas],
  );
  return rows.map((row) => ({ ...row, createdAt: row.createdAt.toISOString() }));
};
