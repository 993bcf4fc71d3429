import { z } from 'zod';
import { isOnlyFromMandates, sha256Parameter } from '../../mandates/mandates.ts';
import { mayUseArea } from '../../platform/http/auth.ts';
import { type FieldViolation, Problem } from '../../platform/http/problem.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { withoutPunctuation } from '../../shared/cpf-cnpj.ts';
import { startOfDay } from '../../shared/local-days.ts';
import { optional } from '../../shared/optional-field.ts';
import { failsWith } from '../../shared/schema-violations.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import { actorOf, type Reader } from '../callers.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { type NewSignature, type PendingOrder, withReport } from '../judge/report.ts';
import type { OrderSnapshot } from '../judge/snapshot.ts';
import { assertAwaiting, isOverdue, type SigningRow } from '../lifecycle/signing-state.ts';
import { type Actor, actsOf, type OpenOrder } from '../model.ts';
import { recheckOrder, recheckSnapshot } from '../recheck/recheck.ts';
import { loadSnapshot } from '../store/load-snapshot.ts';
import { takeoverTime } from '../store/recheck-queue.ts';
import type { PaperSignature } from '../store/signatures.ts';
import { readSigning } from '../store/signing.ts';
import { writeChange } from '../store/write-change.ts';
import { getOrder, isOrderKey, missingOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';
import { inCostlyLane, isOrdinary } from './costly-reports.ts';
import { dropMistypedDays, problemOfDay } from './paper-days.ts';

const maxSignatures = 500;

/** How far the signing platform's clock may be off. */
export const clockSkewMs = 5 * 60_000;

/** The body of `POST /v1/orders/{orderKey}/signatures`. */
export const signatureReportSchema = z.strictObject({
  signatures: z
    .array(
      z
        .strictObject({
          document: z
            .string()
            .overwrite(withoutPunctuation)
            .refine(isCpf, failsWith(violation('cpf')))
            .describe('The CPF of the signer.'),
          signedAt: optional(z.iso.datetime({ offset: true, ...failsWith(violation('timestamp')) })),
          signedOn: optional(
            z.iso.date(failsWith({ code: 'date', message: 'expected a date like 2026-12-31' })),
          ).describe(
            'Instead of `signedAt`, for a signature on paper: its day, which may precede the order.',
          ),
          reference: optional(storableText(200).min(1)).describe(
            "The signing platform's id for the signature.",
          ),
          parties: optional(
            z.array(z.string().max(32).overwrite(withoutPunctuation)).min(1).max(101),
          ).describe(
            "The CPFs or CNPJs of the order's parties that the person signed for, such as the company but not their own aval. Default: all.",
          ),
          paper: optional(sha256Parameter).describe(
            'The `sha256` of an uploaded paper that shows the signature.',
          ),
        })
        .refine(({ signedAt, signedOn }) => (signedAt === undefined) !== (signedOn === undefined), {
          path: ['signedAt'],
          ...failsWith(violation('signing_time_required')),
        }),
    )
    .min(1)
    .max(maxSignatures),
});

/**
 * Reported signatures. `receivedAt` is set if `signedAt` is only the signer's claim; the signature is then
 * evaluated at both instants. `recorder` is who vouches for `signedOn`, if not the caller.
 */
type Report = {
  signatures: (z.output<typeof signatureReportSchema>['signatures'][number] & {
    receivedAt?: Date | undefined;
    recorder?: string | undefined;
  })[];
};

const refuseReport = (violations: FieldViolation[]): Problem =>
  new Problem('validation-failed', 'No signature was stored; see violations.', { violations });

const checkInstants = ({ signatures }: Report, createdAt: Date, now: Date): void => {
  const violations: FieldViolation[] = [];
  for (const [index, { signedAt = '', signedOn, receivedAt }] of signatures.entries()) {
    if (signedOn !== undefined) {
      const detail = problemOfDay(signedOn, receivedAt ?? now);
      if (detail) violations.push({ pointer: `/signatures/${index}/signedOn`, ...detail });
      continue;
    }

    const at = Date.parse(signedAt);
    const isPlausible = at >= createdAt.getTime() - clockSkewMs && at <= now.getTime() + clockSkewMs;
    if (isPlausible) continue;

    const message = `expected an instant between the order's creation (${createdAt.toISOString()}) and now, found ${signedAt}; for an earlier signature on paper, give its day as signedOn`;
    violations.push({
      pointer: `/signatures/${index}/signedAt`,
      code: at > now.getTime() ? 'signed_in_future' : 'signed_before_order',
      message,
    });
  }

  if (violations.length > 0) throw refuseReport(violations);
};

const checkPapers = async (db: Db, orderKey: string, { signatures }: Report): Promise<void> => {
  if (signatures.every(({ paper }) => paper === undefined)) return;

  const { rows } = await db.query<{ sha256: string }>(
    'SELECT hash_sha256 AS sha256 FROM papeis_assinados WHERE envelope_id = $1',
    [orderKey],
  );

  const violations = signatures.flatMap(({ paper }, index) => {
    const isMissing = paper !== undefined && !rows.some(({ sha256 }) => sha256 === paper);
    return isMissing ? [{ pointer: `/signatures/${index}/paper`, ...violation('paper_not_uploaded') }] : [];
  });
  if (violations.length > 0) throw refuseReport(violations);
};

/**
 * Returns the numbers of the parties that each signature is for, or undefined if it names none.
 * @throws Problem `validation-failed` if one is not a party of the order
 */
const resolveParties = ({ request }: OpenOrder, { signatures }: Report): (number[] | undefined)[] => {
  const known = actsOf(request);
  const message = "expected the CPF or CNPJ of the order's requester or of one of its guarantors";

  const violations: FieldViolation[] = [];
  for (const [index, { parties = [] }] of signatures.entries()) {
    for (const [position, given] of parties.entries()) {
      if (known.some(({ document }) => document === given)) continue;

      const pointer = `/signatures/${index}/parties/${position}`;
      violations.push({ pointer, ...violation('party_not_in_order'), message });
    }
  }
  if (violations.length > 0) throw refuseReport(violations);

  return signatures.map(
    ({ parties }) =>
      parties && known.filter(({ document }) => parties.includes(document)).map(({ index }) => index),
  );
};

/** Validates a report and adds it to a loaded order. It writes nothing. @throws Problem `validation-failed` */
const addReport = async (
  { idOf, clock }: CertifyingDeps,
  db: Db,
  snapshot: OrderSnapshot,
  report: Report,
  actor: Actor,
): Promise<PendingOrder> => {
  const { order } = snapshot;
  const at = clock();

  checkInstants(report, order.createdAt, at);
  await checkPapers(db, order.orderKey, report);
  const capacities = resolveParties(order, report);

  const signatures = report.signatures.map(
    (one, index): NewSignature => ({
      person: idOf(one.document),
      document: one.document,
      signedAt: new Date(one.signedAt ?? startOfDay(one.signedOn ?? '')),
      signedOn: one.signedOn ?? null,
      receivedAt: one.signedOn ? at : (one.receivedAt ?? null),
      recorder: one.signedOn ? (one.recorder ?? actor.author) : null,
      reference: one.reference ?? null,
      paper: one.paper ?? null,
      parties: capacities[index] ?? null,
    }),
  );
  const pending = withReport(snapshot, signatures, { ...actor, at });

  const total = pending.snapshot.signatures.length;
  if (total > maxSignatures) {
    throw refuseReport([
      {
        pointer: '/signatures',
        ...violation('too_many', { max: maxSignatures }),
        message: `expected at most ${maxSignatures} per order, found ${total}`,
      },
    ]);
  }
  return pending;
};

/** If no signature is new but a check is queued, an earlier request was interrupted, so this one runs the check. */
const needsCheck = ({ snapshot, change }: PendingOrder): boolean =>
  change.signatures.length > 0 || snapshot.signing.markedAt !== null;

/**
 * Stores the signatures of a locked order as `unconfirmed`, and queues their check. Returns whether a check is due,
 * which the caller starts with `recheckOrder` after the commit.
 * @throws Problem `validation-failed`
 */
export const recordSignatures = async (
  deps: CertifyingDeps,
  tx: Tx,
  { orderKey }: SigningRow,
  report: Report,
  actor: Actor,
): Promise<boolean> => {
  const snapshot = (await loadSnapshot(tx, { orderKey })) as OrderSnapshot;
  const pending = await addReport(deps, tx, snapshot, report, actor);

  if (pending.change.signatures.length > 0) {
    await writeChange(deps, tx, { ...pending.change, recheckAt: takeoverTime() });
  }
  return needsCheck(pending);
};

/** Returns the signatures on paper. @throws Problem `validation-failed` if a signer has two days for one party */
const listPaperSignatures = ({ signatures }: Report): PaperSignature[] => {
  const onPaper: PaperSignature[] = [];
  for (const [index, { document, signedOn: day, parties }] of signatures.entries()) {
    if (day === undefined) continue;

    const sharesParty = (other: PaperSignature): boolean =>
      !parties || !other.parties || parties.some((party) => other.parties?.includes(party));
    const hasOtherDay = onPaper.some(
      (other) => other.document === document && other.day !== day && sharesParty(other),
    );
    if (hasOtherDay) {
      throw refuseReport([
        { pointer: `/signatures/${index}/signedOn`, ...violation('signing_day_repeated') },
      ]);
    }

    onPaper.push({ document, day, parties });
  }
  return onPaper;
};

function assertAcceptsSignatures(order: SigningRow | undefined): asserts order is SigningRow {
  if (order?.state !== 'signed') assertAwaiting(order);
}

/**
 * Records who signed and when, and checks whether they had the signing power at that time. A signature that
 * was reported before is ignored, so a report can be repeated. A signed order still accepts further
 * signatures. Another `signedOn` for the same signer and party corrects the earlier one, and keeps its scan
 * unless it cites another.
 * @throws Problem `not-found`; `validation-failed`; `conflict` if the order has no quorum, is withdrawn or
 * has expired, or if a signed order's day would be corrected
 */
export const reportSignatures = async (
  deps: CertifyingDeps,
  reader: Reader,
  orderKey: string,
  report: Report,
): Promise<OrderView> => {
  const snapshot = isOrderKey(orderKey) ? await loadSnapshot(deps.db, { orderKey, withHistory: true }) : null;
  if (!snapshot || !mayUseArea(reader.principal, snapshot.order.areaId)) {
    throw await missingOrder(deps, reader, orderKey);
  }
  assertAcceptsSignatures(snapshot.signing);

  const actor = actorOf(reader);
  const storesFirst = mustStoreFirst(snapshot, report, deps.clock());
  const isSmall = isOrdinary(snapshot, report.signatures.length);

  const record = async (): Promise<OrderView> => {
    const isStored = !storesFirst && (await checkAndStore(deps, snapshot, report, actor));
    if (!isStored) await storeAndCheck(deps, orderKey, report, actor);
    return getOrder(deps, reader, orderKey, { isSmall });
  };

  return isSmall && !storesFirst ? record() : inCostlyLane(reader, orderKey, record);
};

/** An order this close to its deadline could expire while a partner answers. */
const deadlineMarginMs = 60_000;

/**
 * Whether to commit reported signatures before checking them, instead of together with the result. This is needed if
 * the order could expire during the check, if it is archived (a crash while reading the archive would lose them), or if
 * a signature is on paper (it may correct a stored one, which requires the order's lock).
 */
const mustStoreFirst = ({ evidence, signing }: OrderSnapshot, { signatures }: Report, now: Date): boolean => {
  const mayExpire =
    isOverdue(signing, new Date(+now + deadlineMarginMs)) && !evidence.every(isOnlyFromMandates);
  const isOnPaper = signatures.some(({ signedOn }) => signedOn !== undefined);

  return signing.isArchived || mayExpire || isOnPaper;
};

/** Writes signatures with their result, in one commit. Returns false if the order has changed since it was loaded. */
const checkAndStore = async (
  deps: CertifyingDeps,
  loaded: OrderSnapshot,
  report: Report,
  actor: Actor,
): Promise<boolean> => {
  const pending = await addReport(deps, deps.db, loaded, report, actor);
  if (!needsCheck(pending)) return true;

  const { snapshot, change } = pending;
  const result = await recheckSnapshot(deps, snapshot, { ...actor, cause: 'signatures' }, change);
  return result === 'done';
};

/** Commits signatures under the order's lock, and then their result. */
const storeAndCheck = async (
  deps: CertifyingDeps,
  orderKey: string,
  report: Report,
  actor: Actor,
): Promise<void> => {
  const onPaper = listPaperSignatures(report);

  const isCheckDue = await transaction(deps.db, async (tx) => {
    const order = await readSigning(tx, orderKey, { lock: true });
    assertAcceptsSignatures(order);

    const scans = await dropMistypedDays(tx, order, onPaper, { ...actor, at: deps.clock() });
    const signatures = report.signatures.map((one) =>
      one.signedOn ? { ...one, paper: one.paper ?? scans.get(one.document) } : one,
    );
    return recordSignatures(deps, tx, order, { signatures }, actor);
  });

  if (isCheckDue) await recheckOrder(deps, orderKey, { ...actor, cause: 'signatures' });
};
