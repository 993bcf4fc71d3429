import type { OrderFacts } from '../assembly/facts.ts';
import type { RejectionReason, Sources } from '../decide/sufficiency.ts';
import { type Moment, momentsOfDay } from './paper-days.ts';
import { factsAt, type HistoryDeps, type SourceHistory } from './source-history.ts';

/**
 * A stored signature, with the instant at which it is evaluated and the parties' signing powers and other
 * data (`facts`) at that instant.
 */
export type ReportedSignature = {
  person: string;
  document: string;
  name: string | null;
  signedAt: Date;
  rejection: RejectionReason | null;
  /** The numbers of the parties that it is for, or null for all. */
  parties: number[] | null;
  at: Date;
  facts: Sources<OrderFacts>;
  /**
   * Set if no timestamp proves `signedAt`, so that it is only the signer's claim. Holds the time at which the
   * signature was received or timestamped, and the parties' signing powers and other data at that time.
   */
  receipt?: { at: Date; facts: OrderFacts };
  /** Set for a signature on paper of which only the day is known. */
  moments?: Moment[];
};

type SignatureRow = Omit<ReportedSignature, 'facts'> & {
  receivedAt: Date | null;
  day: string | null;
  decidedAt: Date;
};

const nameIn = ({ parties }: OrderFacts, document: string): string | null =>
  parties
    .flatMap(({ powers }) => (typeof powers === 'object' ? (powers?.representatives ?? []) : []))
    .find((one) => one.document === document)?.name ?? null;

/**
 * Loads an order's signatures, oldest first, with the parties' signing powers and other data at each signing
 * time. It calls partners, so it must not run in a transaction.
 */
export const readSignatures = async (
  deps: HistoryDeps,
  history: SourceHistory,
): Promise<ReportedSignature[]> => {
  // The signing platform's clock may differ slightly from Lastro's, so `at` is clamped between the order's
  // decision and the time at which the signature was reported. Lastro's own clock is only good to a second, so a
  // signature within that of its report keeps its instant, and stays on its side of a revocation.
  const { rows } = await deps.db.query<SignatureRow>(
    `SELECT pessoa_id AS person, documento AS document, nome AS name, assinada_em AS "signedAt", motivo_recusa AS rejection,
       greatest(CASE WHEN assinada_em > informada_em + interval '1 second' THEN informada_em ELSE assinada_em END,
         e.decidido_em) AS at, recebida_em AS "receivedAt",
       partes AS parties, assinada_no_dia::text AS day, e.decidido_em AS "decidedAt"
     FROM assinaturas JOIN envelopes e USING (envelope_id) WHERE envelope_id = $1 ORDER BY assinada_em, pessoa_id`,
    [history.order.orderKey],
  );
  const signatures: ReportedSignature[] = [];
  const readers = new Map<number, ReturnType<typeof factsAt>>();
  const factsOf = (signer: string, at: Date): Promise<Sources<OrderFacts>> => {
    const factsFor = readers.get(at.getTime()) ?? factsAt(deps, history, at);
    readers.set(at.getTime(), factsFor);
    return factsFor(signer);
  };
  for (const { receivedAt, day, decidedAt, ...row } of rows) {
    const facts = await factsOf(row.document, row.at);
    const moments =
      day &&
      receivedAt &&
      (await momentsOfDay(deps, history, { ...row, day, decidedAt, reportedAt: receivedAt }));
    const names = [{ facts }, ...(moments || [])].map((one) => nameIn(one.facts.earlier, row.document));
    const name = row.name ?? names.find(Boolean) ?? null;
    const provenAt = receivedAt && new Date(Math.max(+receivedAt, +row.at));
    const receipt = provenAt && { at: provenAt, facts: (await factsOf(row.document, provenAt)).later };
    signatures.push({ ...row, name, facts, ...(receipt && { receipt }), ...(moments && { moments }) });
  }
  return signatures;
};
