import { ApiError, type Client } from '../../client/client.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Order, type OrderPage, pageText } from './text.ts';

type Path = { orderKey: string };
type Scope = { area?: string };
type Listed = OrderPage['items'][number];

/** The states of orders that ended unsigned, after which a contract may be ordered again. */
const replaceable: readonly Order['state'][] = ['refused', 'withdrawn', 'cancelled', 'expired', 'timed_out'];

/** Whether the API has archived an order with this key. Keys from DynamoDB have no fixed form. */
const isArchived = async (api: Client, orderKey: string): Promise<boolean> => {
  try {
    await api('GET /v1/orders/{orderKey}', { path: { orderKey } });
    return false;
  } catch (error) {
    if (!(error instanceof ApiError)) {
      throw error;
    }
    return error.status === 410;
  }
};

/** @throws ExpectedError if the desk has no order of the contract */
const ordersOfContract = async (api: Client, name: string, { area }: Scope): Promise<OrderPage> => {
  const page = await api('GET /v1/orders', { query: { contractId: name, areaId: area } });
  if (page.items.length > 0) {
    return page;
  }

  const message = (await isArchived(api, name))
    ? `order ${name} is archived; see \`lastro archive show ${name}\`, or a report such as order-events`
    : `no order has the key or contract id ${name} at the desk; the report contract-orders also finds DynamoDB's and archived orders`;
  throw new ExpectedError(message, 1);
};

const onlyOrder = (name: string, items: Listed[]): Path => {
  const [order, another] = items;
  if (!order || another) {
    throw new ExpectedError(
      `contract ${name} has several orders; name one by its key:\n${pageText({ items, next: null })}`,
    );
  }
  return { orderKey: order.orderKey };
};

/**
 * Finds an order to change, by its key or contract id. It never chooses among several orders of one contract: a late
 * signature or a repeated withdrawal would reach the order that replaced the one meant.
 */
export const pathOf = async (api: Client, name: string, scope: Scope): Promise<Path> =>
  name.startsWith('ord_')
    ? { orderKey: name }
    : onlyOrder(name, (await ordersOfContract(api, name, scope)).items);

/** Like `pathOf`, but takes a contract's newest order if it replaced all the others, whose keys are `earlier`. */
export const findToShow = async (
  api: Client,
  name: string,
  scope: Scope,
): Promise<{ path: Path; earlier: string[] }> => {
  if (name.startsWith('ord_')) {
    return { path: { orderKey: name }, earlier: [] };
  }

  const { items, next } = await ordersOfContract(api, name, scope);
  const [newest, ...earlier] = items;
  const isReplaced = ({ state, areaId }: Listed): boolean =>
    replaceable.includes(state) && areaId === newest?.areaId;
  const candidates = !next && earlier.every(isReplaced) ? items.slice(0, 1) : items;

  return { path: onlyOrder(name, candidates), earlier: earlier.map(({ orderKey }) => orderKey) };
};
