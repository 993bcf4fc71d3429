import { type Journal, subjectHasher, subjectHashes } from '../../platform/journal/journal.ts';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { readDocument } from '../../shared/written/document.ts';
import type { Item } from '../items/item.ts';
import { textOf } from '../items/item.ts';
import type { OrderRow, PartialRow } from '../items/row-codec.ts';
import { partialRowOf } from '../items/row-codec.ts';
import { updateTimeOf } from '../table/current-version.ts';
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

const erasedOrdersRefusedNotice = defineNotice({
  code: 'archive.erased_orders_refused',
  harmlessBecause: 'The erased orders were kept out of the archive, which is what the erasure requires.',
  message: ({ reference, ids }: { reference: string; ids: readonly string[] }) =>
    `not archived again, because request ${reference} erased them; the order service must delete them from DynamoDB: ${listOf(ids)}`,
});

const erasedOrdersReturnedNotice = defineNotice({
  code: 'archive.erased_orders_returned',
  harmlessBecause:
    'The orders are new or changed since the erasure, so they are archived as the order service wrote them, and another erasure finds them.',
  message: ({ ids, reference }: { ids: readonly string[]; reference: string }) =>
    `warning: ${plainCount(ids.length, 'due order')} may bring back what request ${reference} erased: ${listOf(ids)}. Once they are archived, repeat \`lastro erase CPF --reference ${reference}\`, or that request's \`lastro archive erase\``,
});

/**
 * Recognises the due orders that would bring erased data back. One that an erasure removed or changed is refused. Any
 * other earlier order of an erased person gets only a warning, since the erasure may have had to keep it.
 */
export const openReturns = async (journal: Journal, notice: OnNotice) => {
  const { rows } = await journal.db.query<{ trace: string; reference: string; at: Date }>(
    'SELECT unnest(traces) AS trace, reference, begun_at AS at FROM archive_erasures ORDER BY begun_at',
  );
  const erasures = new Map(rows.map(({ trace, ...erasure }) => [trace, erasure]));
  const hashesOf = rows.length > 0 ? await subjectHashes(journal) : undefined;
  const refused = new Map<string, string[]>();
  const returned = new Map<string, string[]>();

  const erasuresOf = (texts: readonly string[]) =>
    hashesOf ? texts.flatMap(hashesOf).flatMap((trace) => erasures.get(trace) ?? []) : [];

  const partiesOf = (row: PartialRow): string[] =>
    [row.cliente_requisitante_id ?? [], row.cliente_participante_id ?? []].flat().map(clientText);

  const note = (
    lists: Map<string, string[]>,
    orderId: string,
    found: readonly { reference: string }[],
  ): void => {
    for (const reference of new Set(found.map(({ reference }) => reference))) {
      if (!lists.has(reference)) lists.set(reference, []);
      lists.get(reference)?.push(orderId);
    }
  };

  const isChanged = (orderId: string): boolean => erasuresOf([orderText(orderId)]).length > 0;

  /**
   * Whether a write that is not archived yet would undo an erasure of its order. If some version kept its receipt, a
   * whole write from after the erasure that does not name the person is a new version.
   */
  const refuses = (
    order: Item,
    { hasReceipts, isPartial }: { hasReceipts: boolean; isPartial: boolean },
  ): boolean => {
    const orderId = textOf(order.ordem_id) ?? '';
    const ofOrder = erasuresOf([orderText(orderId)]);
    if (ofOrder.length === 0) return false;

    const row = partialRowOf(order);
    const namesErased = erasuresOf(partiesOf(row)).length > 0;
    const since = hasReceipts ? updateTimeOf(order) : row.data_criacao;
    const undone = ofOrder.filter(({ at }) => isPartial || namesErased || !since || since <= at);

    note(refused, orderId, undone);
    return undone.length > 0;
  };

  const add = (row: OrderRow): void => {
    if (!hashesOf) return;

    const found = erasuresOf([orderText(row.ordem_id), ...partiesOf(row)]);
    note(
      returned,
      row.ordem_id,
      found.filter(({ at }) => row.data_criacao <= at),
    );
  };

  /** Reports the orders that were refused or added since the last call. */
  const warn = (): void => {
    for (const [reference, ids] of refused) notice(erasedOrdersRefusedNotice({ reference, ids }));
    for (const [reference, ids] of returned) notice(erasedOrdersReturnedNotice({ ids, reference }));
    refused.clear();
    returned.clear();
  };

  return { isChanged, refuses, add, warn };
};

export type Returns = Awaited<ReturnType<typeof openReturns>>;
