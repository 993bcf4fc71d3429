/** The erasure requests as the data protection officer follows them, each with its present state. */

import { z } from 'zod';
import type { Config } from '../../platform/config.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { byRetention } from '../../platform/privacy/screening.ts';
import { storedAgainSql } from '../../platform/privacy/stored-again.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { erasedRows, keptRows } from '../receipt/document.ts';
import { readReceipt } from '../receipt/receipts.ts';
import { summaryLineSchema } from '../summary-line.ts';
import { listSuppressions, suppressionExample, suppressionSchema } from '../suppressions/suppressions.ts';

const causes = ['to_do', 'hold_lifted', 'retention_ended', 'stored_again', 'unchecked'] as const;

export const requestExample = {
  id: suppressionExample.id,
  reference: suppressionExample.reference,
  erasedAt: suppressionExample.startedAt,
  state: 'kept_in_part',
  repeatBecause: [],
  repeatedAs: null,
};

export const erasureRequestSchema = z
  .object({
    id: z.string().describe('Also the id of its suppression.'),
    reference: z.string(),
    erasedAt: z.string().describe('Its latest run.'),
    state: z
      .enum(['to_repeat', 'kept_in_part', 'complete', 'repeated', 'ended'])
      .describe(
        "`repeated`: the person was erased again under another reference. `ended`: the person's records are accepted again.",
      ),
    repeatBecause: z
      .array(z.enum(causes))
      .describe(
        'With `to_repeat`. `to_do`: the run left work. `hold_lifted`, `retention_ended`: what kept records is over. `stored_again`: new records of the person were stored. `unchecked`: a load could not be screened.',
      ),
    repeatedAs: z
      .string()
      .nullable()
      .describe("With `repeated`: the reference of the person's latest erasure."),
  })
  .meta({ title: 'ErasureRequest', examples: [requestExample] });

export const erasureDetailsSchema = erasureRequestSchema
  .extend({
    erased: z
      .array(z.object({ what: z.string(), count: z.int() }))
      .describe('In Portuguese, as on the receipt.'),
    kept: z
      .array(z.object({ what: z.string(), ground: z.string(), until: z.string() }))
      .describe('In Portuguese, as on the receipt.'),
    holdIds: z.array(z.string()).describe('The legal holds that kept something, including lifted ones.'),
    toDo: z.array(summaryLineSchema).describe('What somebody must do before the erasure is repeated.'),
    leftOut: z
      .int()
      .describe("How many of the person's records have arrived since, and were left out or anonymised."),
    suppression: suppressionSchema,
  })
  .meta({
    title: 'ErasureDetails',
    examples: [
      {
        ...requestExample,
        erased: [{ what: 'E-mails', count: 3 }],
        kept: [
          {
            what: 'Ordem de assinatura do contrato CT-4711',
            ground: 'Cumprimento de obrigação legal ou regulatória (LGPD, art. 16, I)',
            until: '03/11/2031',
          },
        ],
        holdIds: [],
        toDo: [],
        leftOut: 2,
        suppression: suppressionExample,
      },
    ],
  });

export type ErasureRequest = z.output<typeof erasureRequestSchema>;

type Row = Omit<ErasureRequest, 'erasedAt'> & { erasedAt: Date; personIds: string[]; holdIds: string[] };

// A legal hold or a retention period can also make a later load store the person's rows, which `deferrals` records.
const requestsSql = `
  WITH again AS MATERIALIZED (SELECT DISTINCT reference, person_ids FROM (${storedAgainSql}) stored)
  SELECT s.suppression_id AS id, s.reference, s.person_ids AS "personIds", run.erased_at AS "erasedAt",
    held.ids AS "holdIds", later.reference AS "repeatedAs",
    CASE WHEN is_open THEN found.causes ELSE '{}' END AS "repeatBecause",
    CASE WHEN later.reference IS NOT NULL THEN 'repeated'
      WHEN NOT is_open THEN 'ended'
      WHEN found.causes <> '{}' THEN 'to_repeat'
      WHEN run.outcome->'kept' <> '[]' OR run.outcome->'remaining' <> '[]' OR run.outcome ? 'keptOnGrounds'
        OR deferred.reasons <> '{}' THEN 'kept_in_part'
      ELSE 'complete' END AS state
  FROM suppressions s
  CROSS JOIN LATERAL (
    SELECT * FROM erasure_receipts r WHERE r.reference = s.reference AND r.person_ids && s.person_ids
    ORDER BY erased_at DESC LIMIT 1) run
  LEFT JOIN LATERAL (
    SELECT reference FROM erasure_receipts r WHERE r.person_ids && s.person_ids AND r.erased_at > run.erased_at
    ORDER BY erased_at DESC LIMIT 1) later ON true
  CROSS JOIN LATERAL (SELECT later.reference IS NULL AND (s.ended_at > run.erased_at) IS NOT TRUE) o (is_open)
  CROSS JOIN LATERAL (SELECT ARRAY(
    SELECT DISTINCT d.key FROM suppressions own JOIN erasure_returns e USING (suppression_id), jsonb_each_text(e.deferrals) d
    WHERE own.person_ids && s.person_ids AND d.value::timestamptz > run.erased_at)) deferred (reasons)
  CROSS JOIN LATERAL (SELECT run.hold_ids || array_remove(deferred.reasons, $5)) held (ids)
  CROSS JOIN LATERAL (SELECT array_remove(ARRAY[
    CASE WHEN coalesce(run.outcome->'toDo' <> '[]', run.outcome->'kept' @> '[{"ground": "pending"}]') THEN 'to_do' END,
    CASE WHEN NOT held.ids <@ ARRAY(SELECT hold_id COLLATE "default" FROM active_holds) THEN 'hold_lifted' END,
    CASE WHEN EXISTS (
      SELECT FROM jsonb_to_recordset(run.outcome->'kept') AS kept (ground text, until text)
      WHERE ground = 'retention' AND until < $4 AND until >= to_char(run.erased_at - interval '1 day', 'YYYY-MM-DD')
    ) THEN 'retention_ended' END,
    CASE WHEN EXISTS (SELECT FROM again WHERE again.person_ids && s.person_ids) THEN 'stored_again' END,
    CASE WHEN EXISTS (
      SELECT FROM suppressions own JOIN erasure_returns e USING (suppression_id)
      WHERE own.person_ids && s.person_ids AND e.outcome = 'unchecked' AND e.last_at > run.erased_at
    ) THEN 'unchecked' END], NULL)) found (causes)
  WHERE coalesce(s.suppression_id = $1, true) AND coalesce(s.reference = $2, true)
  ORDER BY is_open AND found.causes <> '{}' DESC, run.erased_at DESC LIMIT $3`;

type Filter = { id?: string; reference?: string | undefined; limit: number };

const readRows = async (db: Db, { id, reference, limit }: Filter, now: Date): Promise<Row[]> =>
  (await db.query<Row>(requestsSql, [id, reference, limit, dayInBrazil(now), byRetention])).rows;

const requestOf = ({ personIds: _personIds, holdIds: _holdIds, erasedAt, ...row }: Row): ErasureRequest => ({
  ...row,
  erasedAt: erasedAt.toISOString(),
});

/** Lists the erasure requests: first those to repeat, then the newest. */
export const listErasureRequests = async (db: Db, filter: Filter, now: Date): Promise<ErasureRequest[]> =>
  (await readRows(db, filter, now)).map(requestOf);

/** Returns a request with what its receipt says. @throws Problem `not-found` */
export const readErasureRequest = async (
  { db, config, clock }: { db: Db; config: Config; clock: () => Date },
  id: string,
): Promise<z.output<typeof erasureDetailsSchema>> => {
  const [row] = await readRows(db, { id, limit: 1 }, clock());
  const [suppression] = await listSuppressions(db, { id });
  if (!row || !suppression) {
    throw new Problem('not-found', 'No erasure has that id.');
  }

  const receipt = await readReceipt(db, row.reference, row.personIds);
  return {
    ...requestOf(row),
    erased: erasedRows(receipt),
    kept: keptRows(receipt, config).map(([what = '', ground = '', until = '']) => ({ what, ground, until })),
    holdIds: [...new Set(row.holdIds)],
    toDo: [...(receipt.toDo ?? [])],
    leftOut: receipt.leftOut,
    suppression,
  };
};
