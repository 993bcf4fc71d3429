import { hash } from 'node:crypto';
import { z } from 'zod';
import { type ArchivedOrderDeps, readWholeOrders } from '../../archive/archive.ts';
import { inBrasilia } from '../../platform/http/confirmation-page.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { PublicJwks } from '../../platform/security/signing-keys.ts';
import { verifyCertificate } from '../../quorum/quorum.ts';
import { isOverdue } from '../lifecycle/signing-state.ts';
import { decidingParty } from '../model.ts';
import { holdReasonSchema, signingStateSchema } from '../presentation/signing-schema.ts';
import { orderWordings } from '../presentation/wording.ts';
import { listCertificates } from '../store/decisions.ts';
import { readSigning } from '../store/signing.ts';
import { isOrderKey } from '../view/find-orders.ts';

/**
 * Returns a document's 80-bit verification code (`3F2A-…`). It is derived from the certificate, so it cannot
 * be guessed and is not stored.
 */
export const codeOf = (certificate: string): string =>
  hash('sha256', certificate)
    .slice(0, 20)
    .toUpperCase()
    .replace(/....(?!$)/g, '$&-');

export const confirmationSchema = z
  .object({
    orderKey: z.string(),
    verdict: z
      .enum(['quorum', 'no_quorum', 'undetermined'])
      .describe('`undetermined` only for a decision that put the order on hold.'),
    decidedAt: z.string(),
    stableUntil: z
      .string()
      .nullable()
      .describe('The earliest time at which the decision for any party may change.'),
    keyId: z.string().describe('The published key that signed the certificate.'),
    signingState: signingStateSchema.nullable().describe('The current state; null without a quorum.'),
    superseded: z.boolean().describe('The order was decided again after this document was issued.'),
    hold: holdReasonSchema.nullable().describe('Why the order is on hold now.'),
    contradicted: z.boolean().describe('The order is signed, but a later entry contradicts its signatures.'),
    signable: z.boolean().describe('Whether the order may still be signed as this document states.'),
  })
  .meta({
    title: 'DecisionConfirmation',
    examples: [
      {
        orderKey: 'ord_01M81PDKKEBBWBKYMFH9KZJZRH',
        verdict: 'quorum',
        keyId: 'k1',
        decidedAt: '2026-11-22T12:00:00.080Z',
        stableUntil: null,
        signingState: 'awaiting_signatures',
        superseded: false,
        hold: null,
        contradicted: false,
        signable: true,
      },
    ],
  });

type Confirmation = z.output<typeof confirmationSchema>;

/** Finds the current or superseded decision whose PDF has this verification code. */
const findDecision = async (db: Db, orderKey: string, code: string) => {
  const rows = await listCertificates(db, orderKey);
  for (const parties of Map.groupBy(rows, ({ decision }) => decision).values()) {
    const party = parties[decidingParty(parties.map(({ verdict }) => verdict))];
    if (!party?.certificate || codeOf(party.certificate) !== code.toUpperCase()) continue;
    const ends = parties
      .flatMap(({ stableUntil }) => stableUntil ?? [])
      .sort((one, other) => Date.parse(one) - Date.parse(other));
    return { ...party, certificate: party.certificate, stableUntil: ends[0] ?? null };
  }
  return undefined;
};

/** Like `findDecision`, in the archive. A wrong code reads no file, because anybody may call the endpoint. */
const findArchivedDecision = async (deps: ArchivedOrderDeps, orderKey: string, code: string) => {
  const bytes = Buffer.from(code.replaceAll('-', ''), 'hex');
  const { rowCount } = await deps.db.query(
    'SELECT FROM archived_orders WHERE envelope_id = $1 AND length($2::bytea) = 10 AND position($2 IN codes) > 0',
    [orderKey, bytes],
  );

  const find = (db: Db) => findDecision(db, orderKey, code);
  // The order may have been recalled since the caller looked for it in the database.
  return rowCount ? readWholeOrders(deps, [orderKey], find) : find(deps.db);
};

/**
 * Verifies a document's code for the public endpoint.
 * @throws Problem `not-found`, whether the order or the code is wrong
 */
export const confirm = async (
  { db, store, jwks, clock }: ArchivedOrderDeps & { jwks: () => Promise<PublicJwks>; clock: () => Date },
  orderKey: string,
  code: string,
): Promise<Confirmation> => {
  const found = isOrderKey(orderKey)
    ? ((await findDecision(db, orderKey, code)) ??
      (await findArchivedDecision({ db, store }, orderKey, code)))
    : undefined;
  const verified = found && (await verifyCertificate({ jwks: await jwks() }, found.certificate));
  const signing = verified?.valid && (await readSigning(db, orderKey));
  if (!found || !verified?.valid || !signing || (found.verdict === 'undetermined' && signing.state === null))
    throw new Problem(
      'not-found',
      'No decision matches this code. A code is valid for as long as its order is stored.',
    );
  const now = clock();
  const { stableUntil } = found;
  const showsHeld = signing.hold !== null && signing.hold.verdict !== 'quorum';
  const superseded = found.decision !== (showsHeld ? found.lastDecision : null);
  const isChanged = signing.isChanged && signing.state === 'awaiting_signatures';
  const hold = isChanged ? 'changed' : (signing.hold?.reason ?? null);
  const isCurrent =
    !superseded &&
    hold === null &&
    !isOverdue(signing, now) &&
    (stableUntil === null || now < new Date(stableUntil));
  return {
    orderKey,
    verdict: found.verdict,
    decidedAt: verified.certificate.decidedAt,
    stableUntil,
    keyId: verified.kid,
    signingState: signing.state,
    superseded,
    hold,
    contradicted: signing.contradictedAt !== null,
    signable: signing.state === 'awaiting_signatures' && isCurrent,
  };
};

const situationOf = ({
  signingState,
  superseded,
  signable,
  hold,
  contradicted,
  decidedAt,
}: Confirmation): string => {
  if (signingState === 'not_tracked') return orderWordings['pt-BR'].notTracked(inBrasilia(decidedAt));
  if (signable) return 'Aguarda assinaturas: a ordem pode ser assinada';
  if (contradicted) return 'Assinada, mas um registro posterior indica que as assinaturas não bastavam';
  if (signingState === 'signed') return 'Assinada';
  if (hold) return `${orderWordings['pt-BR'].hold.label[hold]}: a ordem não pode ser assinada agora`;
  if (signingState !== 'awaiting_signatures')
    return `${orderWordings['pt-BR'].label[signingState ?? 'no_quorum']}: a ordem não pode ser assinada`;
  return superseded
    ? 'Decisão substituída: não assine com base neste documento; peça o atual'
    : 'Decisão vencida: não assine com base neste documento';
};

/** Returns the public page's headline if the order's quorum can no longer be relied on, as after a withdrawal. */
export const confirmationWarning = (confirmation: Confirmation): string | undefined => {
  const { signingState, signable, contradicted } = confirmation;
  const isSettled = signingState === null || signingState === 'signed' || signingState === 'not_tracked';
  return signable || (isSettled && !contradicted) ? undefined : situationOf(confirmation);
};

/**
 * Returns the label and value rows of a document's public verification page. The order's current state comes
 * first.
 */
export const confirmationFacts = (confirmation: Confirmation): (readonly [string, string])[] => {
  const { orderKey, verdict, decidedAt, stableUntil, keyId, signable } = confirmation;
  const lastInstant = stableUntil && new Date(Date.parse(stableUntil) - 1).toISOString();
  return [
    ['Situação agora', situationOf(confirmation)],
    ['Ordem', orderKey],
    [
      'Decisão no documento',
      `${orderWordings['pt-BR'].label[verdict === 'undetermined' ? 'needs_review' : verdict]}, em ${inBrasilia(decidedAt)}`,
    ],
    ...(signable && lastInstant
      ? [['Vale até', `${inBrasilia(lastInstant)}, se nada mudar antes`] as const]
      : []),
    ['Chave que assinou o comprovante', keyId],
  ];
};
