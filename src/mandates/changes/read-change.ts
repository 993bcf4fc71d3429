import { callerKey, type Principal } from '../../platform/http/auth.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { keyOf } from '../model/schema.ts';
import { readRecords } from '../store/records.ts';
import { actorSql, readKeyNames } from '../view/company.ts';
import { type ChangeDeps, type ChangeRow, loadChange } from './changes.ts';
import { correctedAmong, visibleOrders, withOrders } from './corrected-orders.ts';
import { reapply } from './correction.ts';
import { differencesOf } from './differences.ts';
import { type Proposed, previewRecords } from './preview.ts';
import { recordName } from './proposal.ts';
import { rebase } from './rebase.ts';
import type { ChangeView, OpenOrders, Preview, ProposalForm } from './schema.ts';

/** Presents one mandate change with its impact. */

/** Compares a resubmitted record with the rejected one, apart from what others have changed meanwhile. */
const comparedWithRejected = async (
  db: Db,
  [record]: readonly Proposed[],
  id: string | null,
): Promise<ChangeView['resubmits']> => {
  if (id === null) return null;

  const { rows } = await db.query<Pick<ChangeRow, 'decidedBy' | 'note'> & { records: Proposed[] }>(
    `SELECT ${actorSql('decidida_por')} AS "decidedBy", justificativa AS note, registros::json AS records
     FROM alteracoes_mandato WHERE alteracao_id = $1`,
    [id],
  );
  const [rejected] = rows;
  const earlier = rejected?.records.find((other) => record && recordName(other) === recordName(record));
  if (!rejected || !earlier || !record) return null;

  const [base] = earlier.basedOn === record.basedOn ? [earlier] : ((await rebase(db, [earlier])) ?? []);
  const differences = base?.basedOn === record.basedOn ? differencesOf(base.content, record.content) : [];
  return { id, decidedBy: rejected.decidedBy, note: rejected.note, differences };
};

export const findDocument = async (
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
export const readOpenOrders = (
  { db, openOrders }: ChangeDeps,
  principal: Principal,
  records: readonly Proposed[],
): Promise<OpenOrders> =>
  openOrders(
    db,
    principal,
    records.filter(({ kind }) => kind === 'companies' || kind === 'people').map(keyOf),
  );

const readForm = async (db: Db, id: string): Promise<ProposalForm | undefined> => {
  const { rows } = await db.query<{ form: string }>(
    'SELECT form FROM alteracoes_mandato WHERE alteracao_id = $1 AND form IS NOT NULL',
    [id],
  );
  return rows[0] && JSON.parse(rows[0].form);
};

const successorOf = async (db: Db, id: string): Promise<string | null> => {
  const { rows } = await db.query<{ id: string | null }>(
    'SELECT max(alteracao_id) AS id FROM alteracoes_mandato WHERE resubmits = $1',
    [id],
  );
  return rows[0]?.id ?? null;
};

const correctionOf = async (
  db: Db,
  id: string,
  [record, another]: readonly Proposed[],
  [preview]: readonly Preview[],
): Promise<ChangeView['correction']> => {
  if (!record || !preview || another) return null;

  const [current] = await readRecords(db, [{ kind: record.kind, key: keyOf(record) }]);
  const version = current?.version ?? 0;
  const form = await readForm(db, id);
  return current && version !== record.basedOn
    ? { version, form, ...reapply(current.content, preview.differences) }
    : { version, form, content: record.content, skipped: 0 };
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
  const pending = summary.status === 'pending' ? records : [];
  const affected = await deps.findAffectedOrders(pending);
  const corrected = correctedAmong(pending, affected);

  return {
    ...summary,
    digest: withOrders(digest, corrected),
    correctedOrders: visibleOrders(principal, corrected),
    affectedOrders: visibleOrders(principal, affected),
    document: await findDocument(db, records, document),
    isOutdated,
    resubmits: await comparedWithRejected(db, records, resubmits),
    names: await readKeyNames(db),
    records: previews,
    correction: summary.status === 'rejected' ? await correctionOf(db, id, records, previews) : null,
    resubmittedAs: summary.status === 'rejected' ? await successorOf(db, id) : null,
    openOrders: await readOpenOrders(deps, principal, pending),
  };
};
