import { z } from 'zod';
import { Problem } from '../../platform/http/problem.ts';
import type { Journal } from '../../platform/journal/journal.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { idsOfPerson } from '../../platform/privacy/person-ids.ts';
import { byRetention } from '../../platform/privacy/screening.ts';
import { placesStoredAgain, type StoredAgain } from '../../platform/privacy/stored-again.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { sumOf } from '../../shared/sum.ts';
import { summaryLineSchema } from '../summary-line.ts';
import { listSuppressions } from '../suppressions/suppressions.ts';
import type { KeptRecord, Outcome } from './outcome.ts';

/** One run of `lastro erase`. */
export type ErasureRun = {
  readonly reference: string;
  /** The person's opaque ids, the current one first. */
  readonly personIds: readonly string[];
  readonly erasedBy: string;
  readonly erasedAt: Date;
  /** The legal holds that kept something. */
  readonly holdIds: readonly string[];
  readonly outcome: Outcome;
};

/** Stores a run's receipt, with an audit entry that a search for its reference finds. */
export const storeReceipt = async (tx: Tx, run: ErasureRun): Promise<void> => {
  const { reference, personIds, erasedBy, erasedAt, holdIds, outcome } = run;
  const receiptId = newId('rcp', erasedAt);

  await tx.query(
    `INSERT INTO erasure_receipts (receipt_id, reference, person_ids, erased_by, erased_at, hold_ids, outcome)
     VALUES ($1, $2, $3, $4, $5, $6, $7)`,
    [receiptId, reference, personIds, erasedBy, erasedAt, holdIds, JSON.stringify(outcome)],
  );
  const detail = { receiptId, subject: personIds[0] };
  await recordAudit(tx, { at: erasedAt, by: erasedBy, action: 'person.erase', resource: reference, detail });
};

const isComplete = ({ kept, remaining, toDo = [] }: Outcome): boolean =>
  kept.length + remaining.length + toDo.length === 0;

/** A receipt of release 0.11.0 or earlier has no list, but marks the records that wait for somebody. */
const needsAction = ({ kept, toDo }: Outcome): boolean =>
  toDo ? toDo.length > 0 : kept.some(({ ground }) => ground === 'pending');

/**
 * The proof of an erasure. `erased` and `erasedByTable` are totals over all runs; the other `Outcome` fields come from
 * the last run. `kept` also lists tables that stored the person's rows later, under a legal hold or retention period.
 */
export type Receipt = Omit<Outcome, 'awaitedBuilds'> & {
  readonly reference: string;
  /** The person's opaque id. */
  readonly subject: string;
  readonly runs: readonly { at: string; by: string }[];
  /** Whether only copies that expire by themselves remain. */
  readonly isComplete: boolean;
  /** Whether somebody must still act. Records that must be kept need no action. */
  readonly needsAction: boolean;
  /** How many of the person's records have arrived since, and were left out or anonymised. */
  readonly leftOut: number;
  /** When the lake began to filter out the person's new rows. Absent unless the person is currently blocked. */
  readonly blockedAt?: string;
  /** When Lastro stopped suppressing (filtering out of loads) the person's erased records. Absent until then. */
  readonly suppressionEndedAt?: string;
  /** The places that stored the person again after their latest erasure. Absent if there is none. */
  readonly storedAgain?: readonly StoredAgain[];
  /** The contract numbers of the desk orders in `kept`, by order id. Absent if none has one. */
  readonly contracts?: Readonly<Record<string, string>>;
};

/**
 * Lists the person's data that is kept despite an erasure run. Besides what the run itself kept, this includes lake
 * tables where a legal hold or retention period made a later load store their rows, unless those were erased since.
 */
const keptSince = async (
  db: Db,
  { personIds, erasedAt, outcome }: Pick<ErasureRun, 'personIds' | 'erasedAt' | 'outcome'>,
): Promise<KeptRecord[]> => {
  const { rows } = await db.query<{ id: string; reason: string }>(
    `SELECT DISTINCT place AS id, reason
     FROM suppressions JOIN erasure_returns USING (suppression_id), jsonb_each_text(deferrals) AS d (reason, stored_at)
     WHERE person_ids && $1 AND stored_at::timestamptz > $2 AND NOT EXISTS (
       SELECT FROM erasure_receipts later WHERE later.person_ids && $1 AND later.erased_at > stored_at::timestamptz
         AND NOT later.outcome->'remaining' ? ('lake ' || place))
     ORDER BY 1, 2`,
    [personIds, erasedAt],
  );

  return rows.reduce(
    (kept, { id, reason }): KeptRecord[] => {
      const ground = reason === byRetention ? 'retention' : 'legal_hold';
      const same = kept.find((each) => each.place === 'lake' && each.id === id && each.ground === ground);
      const holds = ground === 'retention' ? [] : [...new Set([...(same?.holds ?? []), reason])];
      return [...kept.filter((each) => each !== same), { place: 'lake', id, ground, until: null, holds }];
    },
    [...outcome.kept],
  );
};

/**
 * The places with copies that may not have expired by the time of a run. A run cannot see the lake files that an earlier
 * one replaced, so the person's runs of the previous 90 days count too.
 */
const expiringCopies = async (
  db: Db,
  { personIds, erasedAt }: Pick<ErasureRun, 'personIds' | 'erasedAt'>,
) => {
  const { rows } = await db.query<{ place: string }>(
    `SELECT DISTINCT jsonb_array_elements_text(outcome->'expiring') AS place FROM erasure_receipts
     WHERE person_ids && $1 AND erased_at BETWEEN $2::timestamptz - interval '90 days' AND $2 ORDER BY 1`,
    [personIds, erasedAt],
  );
  return rows.map(({ place }) => place);
};

const contractsOf = async (db: Db, kept: readonly KeptRecord[]): Promise<[string, string][]> => {
  const { rows } = await db.query<{ id: string; contract: string }>(
    'SELECT envelope_id AS id, contrato_id AS contract FROM envelopes WHERE envelope_id = ANY ($1) AND contrato_id IS NOT NULL',
    [kept.filter(({ place }) => place === 'desk').map(({ id }) => id)],
  );
  return rows.map(({ id, contract }) => [id, contract]);
};

/**
 * Returns the receipt with a reference.
 * @param personIds if not null, only this person's erasure is returned
 * @throws Problem `not-found`; `conflict` if the reference was used for several people and no person is given
 */
export const readReceipt = async (
  db: Db,
  reference: string,
  personIds: readonly string[] | null,
): Promise<Receipt> => {
  const { rows: runs } = await db.query<Omit<ErasureRun, 'reference' | 'holdIds'>>(
    `SELECT person_ids AS "personIds", erased_by AS "erasedBy", erased_at AS "erasedAt", outcome
     FROM erasure_receipts WHERE reference = $1 AND ($2::text[] IS NULL OR person_ids && $2) ORDER BY erased_at`,
    [reference, personIds],
  );
  const last = runs.at(-1);
  if (!last)
    throw new Problem(
      'not-found',
      `No erasure ${personIds === null ? '' : 'of that CPF '}has that reference. If release 0.5.0 or earlier did it, erase again to get a receipt.`,
    );
  if (runs.some((run) => !run.personIds.some((id) => last.personIds.includes(id))))
    throw new Problem('conflict', 'That reference was used for several people; give the CPF too.', {
      members: { reason: 'shared_reference' },
    });

  const erased = { ...last.outcome.erased };
  for (const kind of Object.keys(erased) as (keyof typeof erased)[])
    erased[kind] = runs.reduce((sum, { outcome }) => sum + outcome.erased[kind], 0);

  const erasedByTable: Record<string, number> = {};
  for (const [table, rows] of runs.flatMap(({ outcome }) => Object.entries(outcome.erasedByTable ?? {})))
    erasedByTable[table] = (erasedByTable[table] ?? 0) + rows;

  const descriptions = runs.flatMap(({ outcome }) => Object.entries(outcome.descriptions ?? {}));
  const suppressions = await listSuppressions(db, { personIds: last.personIds });
  const blockedAt = suppressions.find((each) => each.blockedAt)?.blockedAt;
  // `sort` puts undefined last, so the result is undefined if any suppression has not ended.
  const suppressionEndedAt = suppressions
    .map(({ endedAt }) => endedAt ?? undefined)
    .sort()
    .at(-1);
  const { awaitedBuilds: _, ...outcome } = { ...last.outcome, kept: await keptSince(db, last) };
  const storedAgain = await placesStoredAgain(db, last.personIds);
  const contracts = await contractsOf(db, outcome.kept);
  const keptOut = suppressions
    .flatMap(({ returns }) => returns)
    .filter((each) => ['left_out', 'anonymised'].includes(each.outcome));

  return {
    reference,
    subject: last.personIds[0] ?? '',
    runs: runs.map(({ erasedAt, erasedBy }) => ({ at: erasedAt.toISOString(), by: erasedBy })),
    isComplete: isComplete(outcome),
    needsAction: needsAction(outcome),
    leftOut: sumOf(keptOut, ({ records }) => records),
    ...outcome,
    expiring: await expiringCopies(db, last),
    erased,
    erasedByTable,
    ...(descriptions.length > 0 && { descriptions: Object.fromEntries(descriptions) }),
    ...(blockedAt && { blockedAt }),
    ...(suppressionEndedAt && { suppressionEndedAt }),
    ...(storedAgain.length > 0 && { storedAgain }),
    ...(contracts.length > 0 && { contracts: Object.fromEntries(contracts) }),
  };
};

/** Like `readReceipt`, for the person with this CPF, if it is given. */
export const findReceipt = async (journal: Journal, reference: string, cpf?: string): Promise<Receipt> =>
  readReceipt(journal.db, reference, cpf === undefined ? null : await idsOfPerson(journal, cpf));

export const runOutcomeSchema = z.object({
  receiptId: z.string().describe("As in the entry's `detail`."),
  reference: z.string(),
  erasedAt: z.string(),
  isComplete: z.boolean().describe('Whether only copies that expire by themselves remained.'),
  needsAction: z
    .boolean()
    .describe('Whether somebody must still act. Records that must be kept need no action.'),
  toDo: z.array(summaryLineSchema).describe('What is left to do, by place.'),
  erased: z.record(z.string(), z.int()).describe('How many records of each kind this run erased.'),
  grounds: z
    .array(z.string())
    .describe('Why records were kept, such as `legal_hold`, `retention` or `pending`.'),
  remaining: z.array(z.string()).describe('The places that still had the person.'),
});

/** Returns the outcome of each run under these references, newest first. */
export const listOutcomes = async (
  db: Db,
  references: readonly string[],
): Promise<z.output<typeof runOutcomeSchema>[]> => {
  const { rows } = await db.query<
    Pick<ErasureRun, 'reference' | 'erasedAt' | 'outcome'> & { receiptId: string }
  >(
    `SELECT receipt_id AS "receiptId", reference, erased_at AS "erasedAt", outcome FROM erasure_receipts
     WHERE reference = ANY ($1) ORDER BY erased_at DESC`,
    [references],
  );

  return rows.map(({ outcome, erasedAt, ...run }) => ({
    ...run,
    erasedAt: erasedAt.toISOString(),
    isComplete: isComplete(outcome),
    needsAction: needsAction(outcome),
    toDo: [...(outcome.toDo ?? [])],
    erased: outcome.erased,
    grounds: [...new Set(outcome.kept.map(({ ground }) => ground))],
    remaining: [...outcome.remaining],
  }));
};

export type IncompleteErasure = Pick<ErasureRun, 'reference' | 'erasedAt'> & {
  /**
   * A sign that the person became a customer again after the erasure. `returned`: Lastro stopped filtering out their
   * new rows or their erased records. `new_records`: new records about them were stored.
   */
  readonly since: 'returned' | 'new_records' | null;
};

/**
 * Returns the erasures that a legal hold left incomplete: the hold kept data during the person's latest erasure run, or
 * made a later write store their rows.
 */
export const erasuresLeftBy = async (db: Db, holdId: string): Promise<IncompleteErasure[]> => {
  const { rows } = await db.query<IncompleteErasure>(
    `SELECT reference, erased_at AS "erasedAt", (
       SELECT CASE WHEN max(greatest(unblocked_at, ended_at)) > r.erased_at THEN 'returned'
         WHEN max(last_at) FILTER (WHERE e.outcome = 'stored') > r.erased_at THEN 'new_records' END
       FROM suppressions s LEFT JOIN erasure_returns e USING (suppression_id) WHERE s.person_ids && r.person_ids) AS since
     FROM erasure_receipts r
     WHERE ($1 = ANY (hold_ids) OR EXISTS (
       SELECT FROM suppressions s JOIN erasure_returns USING (suppression_id)
       WHERE s.person_ids && r.person_ids AND (deferrals->>$1::text)::timestamptz > r.erased_at))
     AND NOT EXISTS (
       SELECT FROM erasure_receipts later WHERE later.person_ids && r.person_ids AND later.erased_at > r.erased_at)
     ORDER BY erased_at`,
    [holdId],
  );
  return rows;
};
