import { hasScope, type Principal, requirePerson } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { requireSecondPerson } from '../../platform/http/same-person.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { requireOutsider } from '../access.ts';
import { keyOf } from '../model/schema.ts';
import { lockMandates, rowOf } from '../store/records.ts';
import { activateKeepingPowers } from '../store/usual-powers.ts';
import {
  type Caller,
  type ChangeDeps,
  type ChangeRow,
  loadChange,
  summaryColumns,
  summaryOf,
} from './changes.ts';
import { type Confirmations, withConfirmations } from './confirm.ts';
import { readCorrectedOrders, withOrders } from './corrected-orders.ts';
import { peopleWithNewAddress } from './new-addresses.ts';
import { loosenedAreas } from './preview.ts';
import type { ChangeSummary } from './schema.ts';

/** Approves or rejects a pending mandate change. */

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
  const { rows } = await tx.query<ChangeRow>(
    `UPDATE alteracoes_mandato SET situacao = $2, decidida_por = $3, decidida_em = $4, justificativa = $5,
       form = CASE WHEN $2 = 'rejected' THEN form END
     WHERE alteracao_id = $1 RETURNING ${summaryColumns}`,
    [id, status, principal.subject, at, note],
  );
  const action = status === 'approved' ? 'mandate.approve' : 'mandate.reject';
  await recordAudit(tx, { at, by: principal.subject, action, resource: id, requestId });
  return summaryOf(rows[0] as ChangeRow);
};

/**
 * Approves and activates a change. The approver must be a person other than the author, and must send the
 * `digest` of the change they saw. They can confirm the doubts that it leaves.
 * @throws Problem `not-found`, `forbidden`, `second-person-required`; `conflict` if it is decided or outdated
 */
export const approveChange = async (
  deps: ChangeDeps,
  caller: Caller,
  id: string,
  { digest, confirmedReadings = {} }: { digest: string; confirmedReadings?: Confirmations | undefined },
): Promise<ChangeSummary> => {
  const { principal, requestId } = caller;
  requirePerson(principal, 'approve a change to mandates');
  const { db, clock } = deps;
  // Compare outside the transaction, because it may wait for a partner system. That is safe, since a change's
  // proposed records are immutable.
  const { records: proposed } = await loadChange(db, principal, id);
  const loosened = await loosenedAreas(deps, proposed);
  const corrected = await readCorrectedOrders(deps.findAffectedOrders, proposed);
  return transaction(db, async (tx) => {
    const { summary, records: seen, document, ...change } = await loadPending(tx, principal, id);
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
    const records = await withConfirmations(tx, seen, confirmedReadings, {
      now: at,
      caller: principal.subject,
    });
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

    for (const record of summary.inviteAgain ? records : []) {
      const cpfs = await peopleWithNewAddress(tx, record);
      if (cpfs.length > 0) await deps.inviteAgain(tx, { record: keyOf(record), cpfs, requestId });
    }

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
