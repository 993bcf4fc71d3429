import { z } from 'zod';
import { sha256Parameter } from '../../mandates/mandates.ts';
import { mayUseArea } from '../../platform/http/auth.ts';
import { type FieldViolation, Problem } from '../../platform/http/problem.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { withoutPunctuation } from '../../shared/cpf-cnpj.ts';
import { startOfDay } from '../../shared/local-days.ts';
import { optional } from '../../shared/optional-field.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { actorOf, type Reader } from '../callers.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { assertAwaiting, type SigningRow } from '../lifecycle/signing-state.ts';
import type { Actor } from '../model.ts';
import { revalidate } from '../recheck/recheck.ts';
import { scheduleRecheck } from '../store/recheck-queue.ts';
import { checkWithinMs, maxSignatures, storeSignatures } from '../store/signatures.ts';
import { readSigning } from '../store/signing.ts';
import { getOrder, isOrderKey, missingOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';
import { dropMistypedDays, type PaperSignature, problemOfDay } from './paper-days.ts';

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
            .refine(isCpf, 'expected a CPF: 11 digits, valid check digits')
            .describe('The CPF of the signer.'),
          signedAt: optional(z.iso.datetime({ offset: true, error: 'expected an RFC 3339 timestamp' })),
          signedOn: optional(z.iso.date({ error: 'expected a date like 2026-12-31' })).describe(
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
          error: 'expected either signedAt, or signedOn for a signature on paper',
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

const invalid = (violations: FieldViolation[]): Problem =>
  new Problem('validation-failed', 'No signature was stored; see violations.', { violations });

const checkInstants = ({ signatures }: Report, createdAt: Date, now: Date): void => {
  const violations = signatures.flatMap(({ signedAt = '', signedOn, receivedAt }, index) => {
    if (signedOn !== undefined) {
      const message = problemOfDay(signedOn, receivedAt ?? now);
      return message ? [{ pointer: `/signatures/${index}/signedOn`, message }] : [];
    }

    const at = Date.parse(signedAt);
    if (at >= createdAt.getTime() - clockSkewMs && at <= now.getTime() + clockSkewMs) return [];
    const message = `expected an instant between the order's creation (${createdAt.toISOString()}) and now, found ${signedAt}; for an earlier signature on paper, give its day as signedOn`;
    return [{ pointer: `/signatures/${index}/signedAt`, message }];
  });
  if (violations.length > 0) throw invalid(violations);
};

const checkPapers = async (db: Db, orderKey: string, { signatures }: Report): Promise<void> => {
  if (signatures.every(({ paper }) => paper === undefined)) return;
  const { rows } = await db.query<{ sha256: string }>(
    'SELECT hash_sha256 AS sha256 FROM papeis_assinados WHERE envelope_id = $1',
    [orderKey],
  );
  const violations = signatures.flatMap(({ paper }, index) =>
    paper === undefined || rows.some(({ sha256 }) => sha256 === paper)
      ? []
      : [
          {
            pointer: `/signatures/${index}/paper`,
            message: 'expected a paper that was uploaded for this order',
          },
        ],
  );
  if (violations.length > 0) throw invalid(violations);
};

/**
 * Returns the numbers of the parties that each signature is for, or undefined if it names none.
 * @throws Problem `validation-failed` if one is not a party of the order
 */
const readCapacities = async (
  db: Db,
  orderKey: string,
  { signatures }: Report,
): Promise<(number[] | undefined)[]> => {
  if (signatures.every(({ parties }) => parties === undefined)) return [];

  const { rows } = await db.query<{ party: number; document: string }>(
    'SELECT parte AS party, documento AS document FROM partes WHERE envelope_id = $1 ORDER BY parte',
    [orderKey],
  );
  const message = "expected the CPF or CNPJ of the order's requester or of one of its guarantors";
  const violations = signatures.flatMap(({ parties = [] }, index) =>
    parties.flatMap((given, position) =>
      rows.some(({ document }) => document === given)
        ? []
        : [{ pointer: `/signatures/${index}/parties/${position}`, message }],
    ),
  );
  if (violations.length > 0) throw invalid(violations);

  return signatures.map(
    ({ parties }) =>
      parties && rows.filter(({ document }) => parties.includes(document)).map(({ party }) => party),
  );
};

/** Has a locked order checked again after a signature was removed from it. A check in progress starts again. */
export const recheckAfterRemoval = async (tx: Tx, orderKey: string): Promise<void> => {
  // The stored result is cleared here, because the check writes nothing for an order with no signatures left.
  await tx.query('UPDATE partes SET conferencia = NULL WHERE envelope_id = $1', [orderKey]);
  await tx.query('UPDATE envelopes SET conferencias = conferencias + 1 WHERE envelope_id = $1', [orderKey]);
  await scheduleRecheck(tx, orderKey, new Date(Date.now() + checkWithinMs));
};

/** Validates and stores a report. Returns whether a check is due, or null if the order must be locked first. */
const storeReport = async (
  { idOf, clock }: CertifyingDeps,
  db: Db,
  order: SigningRow,
  report: Report,
  options: Actor & { isLocked: boolean },
): Promise<boolean | null> => {
  const at = clock();
  checkInstants(report, order.createdAt, at);
  await checkPapers(db, order.orderKey, report);
  const capacities = await readCapacities(db, order.orderKey, report);

  const signatures = report.signatures.map(({ signedAt, recorder, ...one }, index) => ({
    ...one,
    parties: capacities[index],
    person: idOf(one.document),
    at: new Date(signedAt ?? startOfDay(one.signedOn ?? '')),
    ...(one.signedOn && { receivedAt: at, author: recorder ?? options.author }),
  }));
  const counts = await storeSignatures(db, order, signatures, { ...options, at });
  if (!counts) return null;
  if (counts.total > maxSignatures)
    throw invalid([
      {
        pointer: '/signatures',
        message: `expected at most ${maxSignatures} per order, found ${counts.total}`,
      },
    ]);

  // If no signature is new but a check is pending, an earlier request was interrupted, so this one runs the check.
  return counts.added > 0 || order.markedAt !== null;
};

/**
 * Stores the signatures of a locked order and schedules their check. Returns whether a check is due, which the caller
 * starts with `revalidate` after the commit.
 * @throws Problem `validation-failed`
 */
export const recordSignatures = async (
  deps: CertifyingDeps,
  tx: Tx,
  order: SigningRow,
  report: Report,
  actor: Actor,
): Promise<boolean> => (await storeReport(deps, tx, order, report, { ...actor, isLocked: true })) ?? false;

/** Returns the signatures on paper. @throws Problem `validation-failed` if a signer has two days for one party */
const onPaperIn = ({ signatures }: Report): PaperSignature[] => {
  const onPaper: PaperSignature[] = [];
  for (const [index, { document, signedOn: day, parties }] of signatures.entries()) {
    if (day === undefined) continue;

    const sharesParty = (other: PaperSignature): boolean =>
      !parties || !other.parties || parties.some((party) => other.parties?.includes(party));
    if (onPaper.some((other) => other.document === document && other.day !== day && sharesParty(other)))
      throw invalid([
        { pointer: `/signatures/${index}/signedOn`, message: 'expected one day for each signer' },
      ]);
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
  const order = isOrderKey(orderKey) ? await readSigning(deps.db, orderKey) : undefined;
  if (!order || !mayUseArea(reader.principal, order.areaId)) throw await missingOrder(deps, reader, orderKey);
  assertAcceptsSignatures(order);

  const actor = actorOf(reader);
  const onPaper = onPaperIn(report);
  const needsCheck =
    (onPaper.length > 0
      ? null
      : await storeReport(deps, deps.db, order, report, { ...actor, isLocked: false })) ??
    (await transaction(deps.db, async (tx) => {
      const locked = await readSigning(tx, orderKey, { lock: true });
      assertAcceptsSignatures(locked);
      const scans = await dropMistypedDays(tx, locked, onPaper, { ...actor, at: deps.clock() });
      const signatures = report.signatures.map((one) =>
        one.signedOn ? { ...one, paper: one.paper ?? scans.get(one.document) } : one,
      );
      return recordSignatures(deps, tx, locked, { signatures }, actor);
    }));

  if (needsCheck) await revalidate(deps, orderKey, { ...actor, cause: 'signatures' });
  return getOrder(deps, reader, orderKey);
};
