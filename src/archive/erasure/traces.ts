import { type Journal, subjectHasher, subjectHashes } from '../../platform/journal/journal.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { readDocument } from '../../shared/written/document.ts';
import type { OrderRow } from '../table/row-codec.ts';
import type { Subject } from './find-subject.ts';

const clientText = (id: string): string => `client ${readDocument(id) ?? id}`;
const orderText = (id: string): string => `order ${id}`;

const textsOf = (subject: Subject): string[] =>
  'clientId' in subject ? [clientText(subject.clientId)] : subject.orderIds.map(orderText);

/** The keyed hashes that an erasure's record keeps of its subject and its orders. */
export const tracesOf = async (journal: Journal, subject: Subject, orderIds: readonly string[]) =>
  [...new Set([...textsOf(subject), ...orderIds.map(orderText)])].map(await subjectHasher(journal));

/** The hashes under which earlier erasures may have recorded a subject. */
export const earlierTraces = async (journal: Journal, subject: Subject): Promise<string[]> =>
  textsOf(subject).flatMap(await subjectHashes(journal));

/** Limits the orders that one notice names. */
const maxNamed = 20;

/**
 * Notices the due orders that bring erased data back: those that an erasure removed or changed, and those of an erased
 * person that were created before the erasure.
 */
export const openReturns = async (journal: Journal, notice: (message: string) => void) => {
  const { rows } = await journal.db.query<{ trace: string; reference: string; at: Date }>(
    'SELECT unnest(traces) AS trace, reference, begun_at AS at FROM archive_erasures ORDER BY begun_at',
  );
  const erasures = new Map(rows.map(({ trace, ...erasure }) => [trace, erasure]));
  const hashesOf = rows.length > 0 ? await subjectHashes(journal) : undefined;
  const returned = new Map<string, string[]>();

  const add = (row: OrderRow): void => {
    if (!hashesOf) return;
    const parties = [row.cliente_requisitante_id, ...(row.cliente_participante_id ?? [])];
    const references = [orderText(row.ordem_id), ...parties.map(clientText)]
      .flatMap(hashesOf)
      .flatMap((trace) => erasures.get(trace) ?? [])
      .flatMap(({ reference, at }) => (row.data_criacao <= at ? [reference] : []));

    for (const reference of new Set(references)) {
      if (!returned.has(reference)) returned.set(reference, []);
      returned.get(reference)?.push(row.ordem_id);
    }
  };

  /** Reports the orders that were added since the last call. */
  const warn = (): void => {
    for (const [reference, ids] of returned)
      notice(
        `warning: ${plainCount(ids.length, 'due order')} may bring back what request ${reference} erased: ${ids.slice(0, maxNamed).join(', ')}${ids.length > maxNamed ? ', …' : ''}. Once they are archived, repeat \`lastro erase CPF --reference ${reference}\`, or that request's \`lastro archive erase\``,
      );
    returned.clear();
  };

  return { add, warn };
};
