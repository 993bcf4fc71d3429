import { hash } from 'node:crypto';
import {
  callerKey,
  hasScope,
  type Principal,
  requirePerson,
  visibleAreas,
} from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { requireSecondPerson } from '../../platform/identity/same-person.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { keyOf } from '../model/schema.ts';
import { lockMandates, readRecords, rowOf } from '../store/records.ts';
import { activateKeepingPowers } from '../store/usual-powers.ts';
import { actorSql, readKeyNames } from '../view/company.ts';
import type { ChangeSummary, ChangeView, OpenOrders, Preview } from '../view/schema.ts';
import { mayApproveFromOutside, mayChange, requireOutsider } from './access.ts';
import {
  correctedOrdersView,
  type FindCorrectedOrders,
  readCorrectedOrders,
  withOrders,
} from './corrected-orders.ts';
import { reapply } from './correction.ts';
import { differencesOf } from './differences.ts';
import type { InForceDeps } from './in-force.ts';
import { loosenedAreas, type Proposed, previewRecords } from './preview.ts';
import { checkProposal, invalid, type Proposal, recordName } from './proposal.ts';
import { rebase } from './rebase.ts';

export type ChangeDeps = InForceDeps & {
  clock: () => Date;
  checksKeys: boolean;
  /** The open orders in which these companies and people take part. */
  openOrders: (db: Db, principal: Principal, documents: readonly string[]) => Promise<OpenOrders>;
  findCorrectedOrders: FindCorrectedOrders;
};
export type Caller = { principal: Principal; requestId: string };

type Row = Omit<ChangeSummary, 'proposedAt' | 'decidedAt'> & {
  proposedAt: Date;
  decidedAt: Date | null;
  chaves: string[];
};

const summaryColumns = `alteracao_id AS id, situacao AS status, motivo AS reason, ${actorSql('autor')} AS author,
  ${actorSql('coalesce(owner, autor)')} AS owner, contributors,
  proposta_em AS "proposedAt", ${actorSql('decidida_por')} AS "decidedBy", decidida_em AS "decidedAt", justificativa AS note, chaves,
  registros::json->0->'isCorrection' IS NOT NULL AS "isCorrection",
  ARRAY(SELECT r->'content'->>'name' FROM json_array_elements(registros::json) r) AS subjects`;

const summaryOf = ({ chaves: _, proposedAt, decidedAt, ...row }: Row): ChangeSummary => ({
  ...row,
  proposedAt: proposedAt.toISOString(),
  decidedAt: decidedAt?.toISOString() ?? null,
});

/**
 * Returns the SQL condition under which a caller may see a change. Both arguments are SQL expressions:
 * `areas` is an array with the text `areas ID` for each of the caller's areas, or NULL for all;
 * `approvesOutside` is the result of `mayApproveFromOutside`.
 */
export const visibleChangeSql = (areas: string, approvesOutside: string): string =>
  `(${areas}::text[] IS NULL OR NOT EXISTS (
     SELECT FROM unnest(chaves) c WHERE split_part(c, ' ', 1) NOT IN ('companies', 'people') AND c <> ALL (${areas})
       AND NOT (${approvesOutside} AND afrouxa_area AND c LIKE 'areas %')))`;

/** Returns the summaries of these mandate changes. It checks no permissions: the calling code must. */
export const readChangeSummaries = async (db: Db, ids: readonly string[]): Promise<ChangeSummary[]> =>
  (
    await db.query<Row>(`SELECT ${summaryColumns} FROM alteracoes_mandato WHERE alteracao_id = ANY ($1)`, [
      ids,
    ])
  ).rows.map(summaryOf);

export const loadChange = async (db: Db, principal: Principal, id: string) => {
  const { rows } = await db.query<
    Row & { registros: string; documento: string | null; loosens: boolean; resubmits: string | null }
  >(
    `SELECT ${summaryColumns}, registros, documento, afrouxa_area AS loosens, resubmits FROM alteracoes_mandato WHERE alteracao_id = $1`,
    [id],
  );
  const [found] = rows;
  const isOpenToOutsiders = found?.loosens && mayApproveFromOutside(principal);
  if (
    !found?.chaves.every(
      (record) => mayChange(principal, record) || (isOpenToOutsiders && record.startsWith('areas ')),
    )
  )
    throw new Problem('not-found', 'No such change.');

  const { registros, documento, loosens: _, resubmits, ...row } = found;
  const proposed: Proposed[] = JSON.parse(registros);
  // A pending change is read, and approved, as it applies to the current records.
  const current = row.status === 'pending' ? await rebase(db, proposed) : proposed;
  const records = current ?? proposed;
  return {
    summary: summaryOf(row),
    records,
    document: documento,
    resubmits,
    isOutdated: current === undefined,
    digest: hash('sha256', `${id} ${JSON.stringify(records)}`),
  };
};

/** Compares a resubmitted record with the rejected one, apart from what others have changed meanwhile. */
const comparedWithRejected = async (
  db: Db,
  [record]: readonly Proposed[],
  id: string | null,
): Promise<ChangeView['resubmits']> => {
  if (id === null) return null;

  const { rows } = await db.query<Pick<Row, 'decidedBy' | 'note'> & { records: Proposed[] }>(
    `SELECT ${actorSql('decidida_por')} AS "decidedBy", justificativa AS note, registros::json AS records
     FROM alteracoes_mandato WHERE alteracao_id = $1`,
    [id],
  );
  const [rejected] = rows;
  const earlier = rejected?.records.find((other) => record && recordName(other) === recordName(record));
  if (!rejected || !earlier || !record) return null;

  const [base] = earlier.basedOn === record.basedOn ? [earlier] : ((await rebase(db, [earlier])) ?? []);
  const differences =
    base?.basedOn === record.basedOn
      ? differencesOf(base.content, record.content, record.kind === 'companies')
      : [];
  return { id, decidedBy: rejected.decidedBy, note: rejected.note, differences };
};

const findDocument = async (
  db: Db,
  records: readonly Proposed[],
  sha256: string | null,
): Promise<ChangeView['document']> => {
  const { rows } = await db.query<NonNullable<ChangeView['document']>>(
    'SELECT parte AS cnpj, hash_sha256 AS sha256, nome AS name FROM documentos_mandato WHERE hash_sha256 = $1 AND parte = ANY ($2) LIMIT 1',
    [sha256, records.filter(({ kind }) => kind === 'companies').map(keyOf)],
  );
  return rows[0] ?? null;
};

/** Returns the open orders whose quorum would be decided again if these records were stored. */
export const affectedOrders = (
  { db, openOrders }: ChangeDeps,
  principal: Principal,
  records: readonly Proposed[],
): Promise<OpenOrders> =>
  openOrders(
    db,
    principal,
    records.filter(({ kind }) => kind === 'companies' || kind === 'people').map(keyOf),
  );

const correctionOf = async (
  db: Db,
  [record, another]: readonly Proposed[],
  [preview]: readonly Preview[],
): Promise<ChangeView['correction']> => {
  if (!record || !preview || another) return null;

  const [current] = await readRecords(db, [{ kind: record.kind, key: keyOf(record) }]);
  const version = current?.version ?? 0;
  return current && version !== record.basedOn
    ? { version, ...reapply(current.content, preview.differences) }
    : { version, content: record.content, skipped: 0 };
};

/**
 * Returns a change with its impact, evaluated now if it is pending and at its decision time otherwise.
 * @throws Problem `not-found`
 */
export const readChange = async (deps: ChangeDeps, principal: Principal, id: string): Promise<ChangeView> => {
  const { db, clock } = deps;
  const { summary, records, document, digest, isOutdated, resubmits } = await loadChange(db, principal, id);
  const previews = await previewRecords(
    { ...deps, caller: callerKey(principal) },
    records,
    summary.decidedAt ? new Date(summary.decidedAt) : clock(),
    summary.status !== 'pending',
  );
  const corrected = await readCorrectedOrders(
    deps.findCorrectedOrders,
    summary.status === 'pending' ? records : [],
  );

  return {
    ...summary,
    digest: withOrders(digest, corrected),
    correctedOrders: correctedOrdersView(principal, corrected),
    document: await findDocument(db, records, document),
    isOutdated,
    resubmits: await comparedWithRejected(db, records, resubmits),
    names: await readKeyNames(db),
    records: previews,
    correction: summary.status === 'rejected' ? await correctionOf(db, records, previews) : null,
    openOrders: await affectedOrders(deps, principal, summary.status === 'pending' ? records : []),
  };
};

const readProposed = async (db: Db, id: string): Promise<Proposed[] | undefined> => {
  const { rows } = await db.query<{ records: Proposed[] }>(
    'SELECT registros::json AS records FROM alteracoes_mandato WHERE alteracao_id = $1',
    [id],
  );
  return rows[0]?.records;
};

const pageSize = 50;

/** Lists the proposed mandate changes with this status that the caller may see, newest first. */
export const listChanges = async (
  db: Db,
  principal: Principal,
  { status, cursor }: { status: ChangeSummary['status']; cursor?: string | undefined },
): Promise<{ items: (ChangeSummary & { isOutdated?: boolean })[]; next: string | null }> => {
  const { rows } = await db.query<Row>(
    `SELECT ${summaryColumns} FROM alteracoes_mandato
     WHERE situacao = $1 AND ($2::text IS NULL OR alteracao_id < $2) AND ${visibleChangeSql('$3', '$4')}
     ORDER BY alteracao_id DESC LIMIT ${pageSize + 1}`,
    [
      status,
      cursor ?? null,
      visibleAreas(principal)?.map((area) => `areas ${area}`) ?? null,
      mayApproveFromOutside(principal),
    ],
  );

  const items = [];
  for (const summary of rows.slice(0, pageSize).map(summaryOf)) {
    const isOwn = status === 'pending' && summary.owner.id === principal.subject;
    const stored = isOwn ? await readProposed(db, summary.id) : undefined;
    items.push(stored ? { ...summary, isOutdated: (await rebase(db, stored)) === undefined } : summary);
  }
  return { items, next: rows.length > pageSize ? (items.at(-1)?.id ?? null) : null };
};

export const returnedDays = 14;

/**
 * Lists the caller's changes that somebody else rejected recently, newest first, except those for whose records the
 * caller has proposed again since.
 */
export const listReturned = async (
  { db, clock }: ChangeDeps,
  principal: Principal,
): Promise<(ChangeSummary & { companies: string[] })[]> => {
  const { rows } = await db.query<Row>(
    `SELECT ${summaryColumns} FROM alteracoes_mandato a
     WHERE situacao = 'rejected' AND coalesce(owner, autor) = $1 AND decidida_por <> $1 AND decidida_em > $2
       AND ${visibleChangeSql('$3', 'false')}
       AND NOT EXISTS (SELECT FROM alteracoes_mandato later
         WHERE later.alteracao_id > a.alteracao_id AND later.proposta_em >= a.decidida_em
           AND (later.resubmits = a.alteracao_id OR (later.autor = $1 AND later.chaves && a.chaves)))
     ORDER BY decidida_em DESC LIMIT ${pageSize}`,
    [
      principal.subject,
      new Date(clock().getTime() - returnedDays * 86_400_000),
      visibleAreas(principal)?.map((area) => `areas ${area}`) ?? null,
    ],
  );

  return rows.map((row) => ({
    ...summaryOf(row),
    companies: row.chaves.flatMap((name) => /^companies (.+)/.exec(name)?.[1] ?? []),
  }));
};

/**
 * Returns everybody but the caller who wrote or owned a rejected change.
 * @throws Problem `not-found`; `validation-failed` if the change was not rejected
 */
const authorsOfRejected = async (db: Db, principal: Principal, id: string | undefined): Promise<string[]> => {
  if (id === undefined) return [];

  const { status, author, contributors } = (await loadChange(db, principal, id)).summary;
  if (status !== 'rejected')
    throw invalid([{ pointer: '/resubmits', message: 'expected a rejected change' }]);
  return [author.id, ...contributors].filter((subject) => subject !== principal.subject);
};

/**
 * Stores a change for a second person to approve. If the caller proposed the same before and it is still pending, that
 * one is returned, so a retry is safe.
 * @throws Problem as `checkProposal` does; `conflict` if nothing would change
 */
export const proposeChange = async (
  deps: ChangeDeps,
  { principal, requestId }: Caller,
  proposal: Proposal & { reason: string; document?: string | undefined; resubmits?: string | undefined },
): Promise<ChangeView> => {
  const records = await checkProposal(deps, principal, proposal);
  if (records.length === 0)
    throw new Problem('conflict', 'The records are identical to the stored ones.', {
      members: { reason: 'unchanged' },
    });
  const document = proposal.document?.slice('sha256:'.length) ?? null;
  if (document && !(await findDocument(deps.db, records, document)))
    throw invalid([
      { pointer: '/document', message: 'expected a document that was uploaded for one of these companies' },
    ]);
  const loosens = (await loosenedAreas(deps, records)).length > 0;
  const contributors = await authorsOfRejected(deps.db, principal, proposal.resubmits);
  const id = await transaction(deps.db, async (tx) => {
    const by = principal.subject;
    await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('proposals of ' || $1, 0))", [by]);
    const same = [by, JSON.stringify(records), proposal.reason, document];
    const { rows } = await tx.query<{ id: string }>(
      `SELECT alteracao_id AS id FROM alteracoes_mandato
       WHERE situacao = 'pending' AND autor = $1 AND registros = $2 AND motivo = $3 AND documento IS NOT DISTINCT FROM $4`,
      same,
    );
    if (rows[0]) return rows[0].id;
    const at = deps.clock();
    const created = newId('chg', at);
    await tx.query(
      `INSERT INTO alteracoes_mandato (autor, registros, motivo, documento, alteracao_id, chaves, proposta_em, afrouxa_area, situacao)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, 'pending')`,
      [...same, created, records.map(recordName), at, loosens],
    );
    if (proposal.resubmits)
      await tx.query(
        'UPDATE alteracoes_mandato SET resubmits = $2, contributors = $3 WHERE alteracao_id = $1',
        [created, proposal.resubmits, contributors],
      );
    await recordAudit(tx, { at, by, action: 'mandate.propose', resource: created, requestId });
    return created;
  });
  return readChange(deps, principal, id);
};

/**
 * Loads a pending change under the mandates write lock, so that the second of two concurrent decisions sees
 * the first.
 */
const loadPending = async (tx: Tx, principal: Principal, id: string) => {
  await lockMandates(tx);
  const change = await loadChange(tx, principal, id);
  if (change.summary.status !== 'pending')
    throw new Problem('conflict', `The change is already ${change.summary.status}.`);
  return change;
};

const decide = async (
  tx: Tx,
  { principal, requestId }: Caller,
  decision: { id: string; status: 'approved' | 'rejected'; at: Date; note: string | null },
): Promise<ChangeSummary> => {
  const { id, status, at, note } = decision;
  const { rows } = await tx.query<Row>(
    `UPDATE alteracoes_mandato SET situacao = $2, decidida_por = $3, decidida_em = $4, justificativa = $5
     WHERE alteracao_id = $1 RETURNING ${summaryColumns}`,
    [id, status, principal.subject, at, note],
  );
  const action = status === 'approved' ? 'mandate.approve' : 'mandate.reject';
  await recordAudit(tx, { at, by: principal.subject, action, resource: id, requestId });
  return summaryOf(rows[0] as Row);
};

/**
 * Approves and activates a change. The approver must be a person other than the author, and must send the
 * `digest` of the change they saw.
 * @throws Problem `not-found`, `forbidden`, `second-person-required`; `conflict` if it is decided or outdated
 */
export const approveChange = async (
  deps: ChangeDeps,
  caller: Caller,
  id: string,
  digest: string,
): Promise<ChangeSummary> => {
  const { principal, requestId } = caller;
  requirePerson(principal, 'approve a change to mandates');
  const { db, clock } = deps;
  // Compare outside the transaction, because it may wait for a partner system. That is safe, since a change's
  // proposed records are immutable.
  const { records: proposed } = await loadChange(db, principal, id);
  const loosened = await loosenedAreas(deps, proposed);
  const corrected = await readCorrectedOrders(deps.findCorrectedOrders, proposed);
  return transaction(db, async (tx) => {
    const { summary, records, document, ...change } = await loadPending(tx, principal, id);
    await requireSecondPerson(tx, principal, summary.author.id, 'The author of a change cannot approve it.');
    for (const contributor of summary.contributors)
      await requireSecondPerson(
        tx,
        principal,
        contributor,
        'Whoever wrote or owned a change cannot approve it.',
      );
    requireOutsider(principal, loosened);
    if (change.isOutdated)
      throw new Problem(
        'conflict',
        'A record has changed since this change was proposed. Reject it and propose it again.',
      );
    if (digest !== withOrders(change.digest, corrected))
      throw new Problem(
        'conflict',
        'The digest does not match this change. Retrieve the change and send its digest.',
      );
    const at = clock();
    const provenance = {
      id,
      at,
      author: summary.author.id,
      approver: principal.subject,
      reason: summary.reason,
      isCorrection: summary.isCorrection,
      document,
      requestId,
    };
    await activateKeepingPowers(tx, { rows: records.map(rowOf) }, provenance);
    await tx.query('UPDATE alteracoes_mandato SET registros = $2 WHERE alteracao_id = $1', [
      id,
      JSON.stringify(records),
    ]);
    // Attach the supporting document to every company in the change, so that each can display it.
    await tx.query(
      `INSERT INTO documentos_mandato (parte, hash_sha256, nome, tipo_midia, tamanho, enviado_por, enviado_em)
       SELECT k, hash_sha256, nome, tipo_midia, tamanho, enviado_por, enviado_em
       FROM unnest($2::text[]) k, (SELECT * FROM documentos_mandato WHERE hash_sha256 = $1 LIMIT 1) d ON CONFLICT DO NOTHING`,
      [document, records.filter(({ kind }) => kind === 'companies').map(keyOf)],
    );
    return decide(tx, caller, { id, status: 'approved', at, note: null });
  });
};

/** Closes a change without effect. Its author or owner may withdraw it; anyone else needs `mandates:approve`. */
export const rejectChange = (
  { db, clock }: ChangeDeps,
  caller: Caller,
  id: string,
  note: string,
): Promise<ChangeSummary> =>
  transaction(db, async (tx) => {
    const { principal } = caller;
    const { summary } = await loadPending(tx, principal, id);
    const isOwn = [summary.author.id, summary.owner.id].includes(principal.subject);
    if (!isOwn && !hasScope(principal, 'mandates:approve'))
      throw new Problem('forbidden', "Rejecting another person's change needs the scope mandates:approve.");
    return decide(tx, caller, { id, status: 'rejected', at: clock(), note });
  });
