import { type Journal, subjectHasher, subjectHashes } from '../../platform/journal/journal.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { readDocument } from '../../shared/written/document.ts';
import type { OrderRow } from '../items/row-codec.ts';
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

const listOf = (ids: readonly string[]): string =>
  `${ids.slice(0, maxNamed).join(', ')}${ids.length > maxNamed ? ', …' : ''}`;

/**
 * Recognises the due orders that would bring erased data back. One that an erasure removed or changed is refused. Any
 * other earlier order of an erased person gets only a warning, since the erasure may have had to keep it.
 */
export const openReturns = async (journal: Journal, notice: (message: string) => void) => {
  const { rows } = await journal.db.query<{ trace: string; reference: string; at: Date }>(
    'SELECT unnest(traces) AS trace, reference, begun_at AS at FROM archive_erasures ORDER BY begun_at',
  );
  const erasures = new Map(rows.map(({ trace, ...erasure }) => [trace, erasure]));
  const hashesOf = rows.length > 0 ? await subjectHashes(journal) : undefined;
  const refused = new Map<string, string[]>();
  const returned = new Map<string, string[]>();

  /** Lists an order under each later request that has the trace of one of the texts. Returns whether any has. */
  const note = (lists: Map<string, string[]>, row: OrderRow, texts: () => string[]): boolean => {
    if (!hashesOf) return false;
    const references = texts()
      .flatMap(hashesOf)
      .flatMap((trace) => erasures.get(trace) ?? [])
      .flatMap(({ reference, at }) => (row.data_criacao <= at ? [reference] : []));

    for (const reference of new Set(references)) {
      if (!lists.has(reference)) lists.set(reference, []);
      lists.get(reference)?.push(row.ordem_id);
    }
    return references.length > 0;
  };

  /** Whether an order that has no receipt lost it to an erasure. */
  const refuses = (row: OrderRow): boolean => note(refused, row, () => [orderText(row.ordem_id)]);

  const add = (row: OrderRow): void => {
    const parties = [row.cliente_requisitante_id, ...(row.cliente_participante_id ?? [])];
    note(returned, row, () => [orderText(row.ordem_id), ...parties.map(clientText)]);
  };

  /** Reports the orders that were refused or added since the last call. */
  const warn = (): void => {
    for (const [reference, ids] of refused)
      notice(
        `not archived again, because request ${reference} erased them; the order service must delete them from DynamoDB: ${listOf(ids)}`,
      );
    for (const [reference, ids] of returned)
      notice(
        `warning: ${plainCount(ids.length, 'due order')} may bring back what request ${reference} erased: ${listOf(ids)}. Once they are archived, repeat \`lastro erase CPF --reference ${reference}\`, or that request's \`lastro archive erase\``,
      );
    refused.clear();
    returned.clear();
  };

  return { refuses, add, warn };
};
