import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay, startOfDay } from '../../shared/local-days.ts';
import type { OrderFacts } from '../decide/facts.ts';
import type { Sources } from '../decide/sufficiency.ts';
import type { Moment, ReportedSignature } from '../judge/snapshot.ts';
import { factsAt, type HistoryDeps, type SourceHistory } from './source-history.ts';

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

/**
 * Returns the moments at which a signature of this day is evaluated, latest first: the end of the day or the
 * report, the order's decision if it was on that day, and the start of the day.
 */
export const momentsOfDay = async (
  deps: HistoryDeps,
  history: SourceHistory,
  {
    day,
    document,
    decidedAt,
    reportedAt,
  }: { day: string; document: string; decidedAt: Date; reportedAt: Date },
): Promise<Moment[]> => {
  const end = new Date(Math.min(Date.parse(endOfDay(day)) - 1, +reportedAt));
  const instants = [end, ...(dayInBrazil(decidedAt) === day ? [decidedAt] : []), new Date(startOfDay(day))];

  const moments: Moment[] = [];
  for (const at of instants) {
    const factsFor = at < decidedAt ? factsAt(deps, history, decidedAt, at) : factsAt(deps, history, at);
    moments.push({ at, facts: await factsFor(document) });
  }
  return moments;
};
