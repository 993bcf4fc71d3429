import {
  hasUnreadTable,
  isClient,
  openCurrentOrders,
  type SkippedItem,
  spellingsOf,
} from '../archive/archive.ts';
import type { Config } from '../platform/config.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { messageOf } from '../shared/errors.ts';
import { maskText } from '../shared/mask.ts';
import { counted } from '../shared/wording/counted.ts';
import type { ErasureResult } from './result.ts';

export const dynamoDbPlace = 'DynamoDB table ';

/** Access requests and erasures search DynamoDB if reports do. */
export const searchesDynamoDb = (config: Config): boolean => config.REPORT_CURRENT_ORDERS === 'dynamodb';

/** Says why a search is incomplete, if the bank has a DynamoDB table of orders and has turned off reading it. */
export const unreadOrdersText = async (db: Db, config: Config): Promise<string | undefined> =>
  config.REPORT_CURRENT_ORDERS === 'off' && (await hasUnreadTable(db, config))
    ? 'its unarchived orders were not searched, because REPORT_CURRENT_ORDERS is off; repeat this command with REPORT_CURRENT_ORDERS=dynamodb'
    : undefined;

type Search = {
  /** The person's CPF and client id. */
  readonly clientIds: readonly string[];
  /** The copies of archived orders, which the archive's erasure lists. */
  readonly copies: readonly { readonly orderId: string }[];
  readonly isHeld: boolean;
  readonly signal: AbortSignal;
};

type Found = {
  readonly orderIds: string[];
  /** The keys of the incomplete items that name no requester, or an id that fits a CNPJ too, and so may be the person's. */
  readonly doubtfulKeys: string[];
};

const maxListedKeys = 20;

const findOrders = async (config: Config, { clientIds, copies, signal }: Search): Promise<Found> => {
  const orderIds = new Set<string>();
  const doubtfulKeys = new Set<string>();

  const ambiguousIds = clientIds.flatMap((id) => spellingsOf(id, 'documents').ambiguous);

  const inspect = (
    item: Pick<SkippedItem, 'ordem_id' | 'cliente_requisitante_id' | 'cliente_participante_id'>,
  ): void => {
    const parties = [item.cliente_requisitante_id ?? undefined, ...(item.cliente_participante_id ?? [])];
    if (parties.some((party) => clientIds.some((id) => isClient(party, id)))) {
      orderIds.add(item.ordem_id ?? '');
    } else if (item.cliente_requisitante_id === null || ambiguousIds.some((id) => parties.includes(id))) {
      doubtfulKeys.add(item.ordem_id ?? '');
    }
  };

  const { read, close } = await openCurrentOrders(config);
  try {
    for await (const row of read({ areas: 'all' }, { signal, onSkipped: inspect })) {
      inspect(row);
    }
  } finally {
    close();
  }

  for (const { orderId } of copies) {
    orderIds.delete(orderId);
    doubtfulKeys.delete(orderId);
  }
  return { orderIds: [...orderIds].sort(), doubtfulKeys: [...doubtfulKeys].sort() };
};

/** Tells the officer which incomplete DynamoDB items the order service must check. */
export const incompleteItemsText = (count: number, keys: readonly string[]): string => {
  const listed = keys.slice(0, maxListedKeys).map(maskText);
  const more = count > listed.length ? ', …' : '';
  return `${counted(count, 'incomplete item')} may be the person's (${listed.join(', ')}${more}); ask the order service`;
};

/** Lists the person's orders that are only in DynamoDB. They belong to the order service, so Lastro changes none. */
export const unarchivedLeftovers = async (
  { db, config }: { readonly db: Db; readonly config: Config },
  search: Search,
): Promise<Pick<ErasureResult, 'remaining' | 'unsearchedOrders' | 'wereUnarchivedOrdersSearched'>> => {
  const place = dynamoDbPlace + config.LASTRO_ORDERS_TABLE;
  const toDo = (why: string) => ({ remaining: [{ place, rows: null, why, needsAction: true }] });
  if (!searchesDynamoDb(config)) {
    const unread = await unreadOrdersText(db, config);
    return unread === undefined ? { remaining: [] } : toDo(unread);
  }

  try {
    const { orderIds, doubtfulKeys } = await findOrders(config, search);
    const coverage =
      doubtfulKeys.length > 0
        ? {
            unsearchedOrders: { place, why: incompleteItemsText(doubtfulKeys.length, doubtfulKeys) },
          }
        : { wereUnarchivedOrdersSearched: true };
    if (orderIds.length === 0) {
      return { remaining: [], ...coverage };
    }

    const duty = search.isHeld
      ? 'keep them under the legal hold'
      : 'remove the person from those that no retention period, legal hold or open signing keeps';
    const why = `unarchived orders name the person (${orderIds.join(', ')}); the order service must ${duty}`;
    return { remaining: [{ place, rows: orderIds.length, why, needsAction: !search.isHeld }], ...coverage };
  } catch (error) {
    search.signal.throwIfAborted();
    const why = `its unarchived orders could not be searched; erase again once it can be read: ${maskText(messageOf(error))}`;
    return toDo(why);
  }
};
