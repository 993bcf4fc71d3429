import type { Principal } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { openScreening } from '../../platform/privacy/screening.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { mandatesPlace } from '../erasure/erased-returns.ts';
import { type Caller, type ChangeDeps, loadChange } from './changes.ts';
import { loosenedAreas } from './preview.ts';
import { checkProposal, invalid, type Proposal, recordName } from './proposal.ts';
import { findDocument, readChange } from './read-change.ts';
import type { ChangeView, ProposalForm } from './schema.ts';

/** Stores a proposed mandate change. */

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
  proposal: Proposal & {
    reason: string;
    document?: string | undefined;
    resubmits?: string | undefined;
    form?: ProposalForm | undefined;
  },
): Promise<ChangeView> => {
  const screening = await openScreening(deps);
  const records = await checkProposal({ ...deps, screening }, principal, proposal);
  if (records.length === 0)
    throw new Problem(
      'conflict',
      ['The records are identical to the stored ones.', ...noticeTexts(screening.notices())].join(' '),
      {
        members: { reason: 'unchanged' },
      },
    );
  const document = proposal.document?.slice('sha256:'.length) ?? null;
  if (document && !(await findDocument(deps.db, records, document)))
    throw invalid([
      {
        pointer: '/document',
        code: 'document_not_uploaded',
        message: 'expected a document that was uploaded for one of these companies',
      },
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
      `INSERT INTO alteracoes_mandato (autor, registros, motivo, documento, alteracao_id, chaves, proposta_em, afrouxa_area, form, situacao)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, 'pending')`,
      [
        ...same,
        created,
        records.map(recordName),
        at,
        loosens,
        proposal.form && JSON.stringify(proposal.form),
      ],
    );
    if (proposal.resubmits)
      await tx.query(
        'UPDATE alteracoes_mandato SET resubmits = $2, contributors = $3 WHERE alteracao_id = $1',
        [created, proposal.resubmits, contributors],
      );
    await screening.record(tx, mandatesPlace);
    await recordAudit(tx, { at, by, action: 'mandate.propose', resource: created, requestId });
    return created;
  });
  return readChange(deps, principal, id);
};
