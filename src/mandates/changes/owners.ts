import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { requirePerson } from '../../platform/http/auth.ts';
import { colleaguesSchema, listColleagues, requireColleague } from '../../platform/http/colleagues.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { requireStaff } from '../access.ts';
import { lockMandates } from '../store/records.ts';
import { type Caller, type ChangeDeps, loadChange } from './changes.ts';
import { changeSummaryExample } from './examples.ts';
import { type ChangeSummary, changeSummarySchema } from './schema.ts';

const operation = operationsOf('mandates');
const work = { scope: 'mandates:write' };

/**
 * Makes a person the owner of a pending or rejected change. They can never approve it, even after handing it on.
 * @throws Problem `not-found`; `conflict` if it is approved; `validation-failed` if the person cannot own it
 */
const assignChange = (
  { db, clock }: ChangeDeps,
  { principal, requestId }: Caller,
  id: string,
  owner: string,
): Promise<ChangeSummary> =>
  transaction(db, async (tx) => {
    // An approval takes the same lock, so it sees every owner.
    await lockMandates(tx);
    const { summary } = await loadChange(tx, principal, id);
    if (summary.status === 'approved') throw new Problem('conflict', 'The change is already approved.');
    if (summary.owner.id === owner) return summary;
    if (owner !== principal.subject) await requireColleague(tx, work, owner);

    await tx.query(
      `UPDATE alteracoes_mandato SET owner = $2,
         contributors = CASE WHEN $2 = autor OR $2 = ANY (contributors) THEN contributors ELSE contributors || $2::text END
       WHERE alteracao_id = $1`,
      [id, owner],
    );
    const by = principal.subject;
    await recordAudit(tx, {
      at: clock(),
      by,
      action: 'mandate.assign',
      resource: id,
      requestId,
      detail: { owner },
    });
    return (await loadChange(tx, principal, id)).summary;
  });

export const addOwnerRoutes = (app: App, deps: ChangeDeps): void => {
  app.get(
    '/v1/mandates/colleagues',
    operation('mandates:write', {
      response: { 200: colleaguesSchema },
      operationId: 'listMandateColleagues',
      summary: 'List the people to whom a change can be handed',
    }),
    async (request) => {
      requireStaff(principalOf(request));
      return { items: await listColleagues(deps.db, work) };
    },
  );

  app.post(
    '/v1/mandates/changes/:changeId/owner',
    operation('mandates:write', {
      params: z.object({ changeId: storableText(64) }),
      body: z.strictObject({ owner: storableText(255).min(1) }).meta({ examples: [{ owner: 'ana' }] }),
      response: { 200: changeSummarySchema.meta({ examples: [changeSummaryExample] }) },
      problems: ['conflict'],
      operationId: 'assignMandateChange',
      summary: 'Take a change, or hand it to a colleague',
      description:
        'Its owner follows it up, and corrects it if it is rejected. Nobody who has owned it can approve it.',
    }),
    async (request) => {
      const principal = principalOf(request);
      requireStaff(principal);
      requirePerson(principal, 'assign a change');
      return assignChange(
        deps,
        { principal, requestId: request.id },
        request.params.changeId,
        request.body.owner,
      );
    },
  );
};
