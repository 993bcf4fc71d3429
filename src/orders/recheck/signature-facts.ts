import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay, startOfDay } from '../../shared/local-days.ts';
import type { OrderFacts } from '../decide/facts.ts';
import type { Sources } from '../decide/sufficiency.ts';
import type { Moment, OrderSnapshot, ReportedSignature, StoredSignature } from '../judge/snapshot.ts';
import { factsAt, type HistoryDeps, type SourceHistory } from './source-history.ts';

const nameIn = ({ parties }: OrderFacts, document: string): string | null =>
  parties
    .flatMap(({ powers }) => (typeof powers === 'object' ? (powers?.representatives ?? []) : []))
    .find((one) => one.document === document)?.name ?? null;

/**
 * The signing platform's clock may differ slightly from Lastro's, so a signature is evaluated between the order's
 * decision and its report. Lastro's own clock is only good to a second, so a signature within that of its report keeps
 * its instant, and stays on its side of a revocation.
 */
const evaluatedAt = ({ signedAt, reportedAt }: StoredSignature, decidedAt: Date): Date => {
  const at = +signedAt > +reportedAt + 1_000 ? reportedAt : signedAt;
  return at < decidedAt ? decidedAt : at;
};

/**
 * Adds to each signature the parties' signing powers and other data at its time. It may call partners, so it must not
 * run in a transaction.
 */
export const gatherSignatureFacts = async (
  deps: HistoryDeps,
  history: SourceHistory & Pick<OrderSnapshot, 'signatures' | 'decidedAt'>,
): Promise<ReportedSignature[]> => {
  const { decidedAt } = history;
  const readers = new Map<number, ReturnType<typeof factsAt>>();
  const factsOf = (signer: string, at: Date): Promise<Sources<OrderFacts>> => {
    const factsFor = readers.get(at.getTime()) ?? factsAt(deps, history, at);
    readers.set(at.getTime(), factsFor);
    return factsFor(signer);
  };

  const signatures: ReportedSignature[] = [];
  for (const stored of history.signatures) {
    const { document, receivedAt, signedOn: day } = stored;
    const at = evaluatedAt(stored, decidedAt);
    const facts = await factsOf(document, at);

    const moments =
      day &&
      receivedAt &&
      (await momentsOfDay(deps, history, { document, day, decidedAt, reportedAt: receivedAt }));
    const provenAt = receivedAt && new Date(Math.max(+receivedAt, +at));
    const receipt = provenAt && { at: provenAt, facts: (await factsOf(document, provenAt)).later };

    const names = [{ facts }, ...(moments || [])].map((one) => nameIn(one.facts.earlier, document));
    const name = stored.name ?? names.find(Boolean) ?? null;
    signatures.push({ ...stored, name, at, facts, ...(receipt && { receipt }), ...(moments && { moments }) });
  }
  return signatures;
};

/**
 * Returns the moments at which a signature of this day is evaluated, latest first: the end of the day or the
 * report, the order's decision if it was on that day, and the start of the day.
 */
const momentsOfDay = async (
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
