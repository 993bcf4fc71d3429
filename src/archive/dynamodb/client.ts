import {
  BatchGetItemCommand,
  DescribeTableCommand,
  DynamoDBClient,
  DynamoDBServiceException,
  QueryCommand,
  type QueryCommandOutput,
  ResourceNotFoundException,
  ScanCommand,
  type ScanCommandOutput,
} from '@aws-sdk/client-dynamodb';
import { awsRequests } from '../../platform/proxy.ts';
import type { Item } from '../items/item.ts';
import { asOrder } from '../mapping/as-order.ts';
import { keyText, splitOrder } from '../mapping/item-keys.ts';
import { keyOf, type TableMapping, usesItemKeys } from '../mapping/mapping.ts';
import { chooseIndex, type KeyAttribute, keysOf, listIndexes, standardIndexName } from './indexes.ts';
import { itemRequests, type PacedClient, rawItems, wire, withUnits } from './item-requests.ts';
import { joinedOrders } from './joined-orders.ts';
import {
  KeyMismatchError,
  type OrdersTable,
  OrdersTableError,
  type Page,
  type PagePosition,
  type PageRequest,
  type TableFacts,
  ThrottledError,
} from './orders-table.ts';
import { type Pacing, unpaced } from './throttling.ts';

export type DynamoDbOptions = {
  readonly table: string;
  readonly region: string;
  /** Endpoint of a local emulator to use instead of AWS. */
  readonly endpoint?: string;
  /** Timeout of one request. */
  readonly timeoutMs?: number;
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string };
  /** Maps the attributes of a DynamoDB table with a non-standard schema to those of a standard order. */
  readonly mapping?: TableMapping | undefined;
  /** Default: no rate limit and no retry. */
  readonly pacing?: Pacing;
};

/** The partition key of the standard orders table. */
const ownKey = { name: 'ordem_id', type: 'S' };

const throttled = ['ProvisionedThroughputExceededException', 'ThrottlingException', 'RequestLimitExceeded'];

/** Creates the SDK client, and a wrapper (`known`) that translates its failures into the archive's errors. */
export const openClient = (options: DynamoDbOptions) => {
  const client = new DynamoDBClient({
    region: options.region,
    maxAttempts: 1,
    requestHandler: awsRequests({ requestTimeout: options.timeoutMs ?? 10_000, connectionTimeout: 3_000 }),
    endpoint: options.endpoint,
    credentials: options.credentials,
  });
  const known = <T>(work: () => Promise<T>): Promise<T> =>
    work().catch((error: unknown) => {
      throw translated(error, options);
    });

  const { pacing = unpaced } = options;
  const paced: PacedClient = {
    client,
    read: (request) => pacing.read((attempt) => known(() => request(attempt))),
    write: (request) => pacing.write((attempt) => known(() => request(attempt))),
  };
  return { ...paced, known };
};

/**
 * Opens the orders table in Amazon DynamoDB or an emulator. The SDK's retries are disabled: `throttling.ts`
 * retries instead, so that it can slow down when throttled.
 */
export const openDynamoDb = (options: DynamoDbOptions): { table: OrdersTable; close: () => void } => {
  const paced = openClient(options);
  const { client, read } = paced;
  const { table: TableName, mapping } = options;
  const requests = itemRequests(paced, TableName, [(mapping?.key ?? ownKey).name, mapping?.sortKey?.name]);
  const joined = mapping && usesItemKeys(mapping) ? joinedOrders(requests, mapping) : undefined;
  const keyFor = (id: string): Item => (mapping ? keyOf(mapping, id) : { ordem_id: { S: id } });
  const orderOf = (item: Item): Item => asOrder(item, mapping) ?? item;
  const withOrders = (page: Page): Page => ({
    ...page,
    items: page.items.map((item) => asOrder(item, mapping)).filter((order) => order !== null),
  });

  const page = async (request: PageRequest): Promise<Page> => {
    const response = await read(() => readPage(client, TableName, request).then(withUnits));
    const stored = {
      items: rawItems(response.Items),
      next: response.LastEvaluatedKey as unknown as PagePosition | undefined,
      units: response.units,
    };
    if (request.kind !== 'scan') return stored;
    return { ...withOrders(joined ? await joined.inPage(stored) : stored), scanned: stored.items.length };
  };

  const get = (ids: readonly string[]): Promise<Page> =>
    // DynamoDB refuses a request that repeats a key.
    joined ? joined.byId(ids) : batchGet(paced, TableName, [...new Set(ids)].map(keyFor));

  const table: OrdersTable = {
    describe: () => describe(paced, TableName, mapping),
    page,
    get: async (ids) => withOrders(await get(ids)),
    remove: async (orderId, condition) => {
      const removal = await requests.remove(keyFor(orderId), condition);
      if (removal.outcome === 'removed') return { ...removal, old: orderOf(removal.old) };
      return removal.outcome === 'changed' ? { ...removal, found: orderOf(removal.found) } : removal;
    },
    put: async (order, over) => {
      const [item, related] = splitOrder(order);
      if (related)
        throw new OrdersTableError(
          'an order of several items needs a mapping of version 3; set LASTRO_ORDERS_MAPPING',
        );

      const put = await requests.put(item, over);
      return put.found ? { ...put, found: orderOf(put.found) } : put;
    },
    byKey: mapping &&
      joined && {
        isIdInPartitionKey: joined.isIdInPartitionKey,
        hasRelated: joined.hasRelated,
        keyOf: (item) => keyText(item, mapping),
        read: joined.read,
        fetch: async (entries) => withOrders(await joined.byEntries(entries)),
        remove: requests.remove,
        put: requests.put,
      },
  };
  return { table, close: () => client.destroy() };
};

const batchGet = async (
  { client, read }: PacedClient,
  TableName: string,
  keys: readonly Item[],
): Promise<Page> => {
  const items: Item[] = [];
  let units = 0;

  for (let Keys = keys.map(wire); Keys.length > 0; ) {
    const part = await read(async () => {
      const response = await client.send(
        new BatchGetItemCommand({
          RequestItems: { [TableName]: { Keys, ConsistentRead: true } },
          ReturnConsumedCapacity: 'TOTAL',
        }),
      );
      const found = rawItems(response.Responses?.[TableName]);
      const left = response.UnprocessedKeys?.[TableName]?.Keys ?? [];

      if (left.length === Keys.length) throw new ThrottledError(`reads of ${TableName} are throttled`);
      const consumed = response.ConsumedCapacity?.[0]?.CapacityUnits ?? found.length;
      return { found, left, units: consumed, isPartial: left.length > 0 };
    });

    items.push(...part.found);
    units += part.units;
    Keys = part.left;
  }
  return { items, units };
};

const describe = async (
  { client, read }: PacedClient,
  TableName: string,
  mapping: TableMapping | undefined,
): Promise<TableFacts> => {
  const { Table } = await read(async () => ({
    ...(await client.send(new DescribeTableCommand({ TableName }))),
    units: 0,
  }));
  const schemaText = (keys: readonly KeyAttribute[]): string =>
    keys.map(({ name, type }) => `${name} (${type})`).join(' and ');
  const { key = ownKey, sortKey } = mapping ?? {};
  const expected = schemaText([key, ...(sortKey ? [{ ...sortKey, type: sortKey.type ?? 'S' }] : [])]);
  const found = schemaText(keysOf(Table));
  if (found !== expected)
    throw new KeyMismatchError(
      `expected the key of table ${TableName} to be ${expected}, found ${found}; run \`lastro archive adopt ${TableName}\` to generate a mapping`,
    );

  const indexes = listIndexes(Table);
  const facts = { name: TableName, items: Table?.ItemCount ?? 0, bytes: Table?.TableSizeBytes ?? 0, indexes };
  if (!mapping) return { ...facts, index: chooseIndex(indexes, standardIndexName).index };
  if (mapping.index === undefined) return { ...facts, index: null };
  return { ...facts, ...chooseIndex(indexes, mapping.index, mapping.attributes) };
};

const keyValue = ({ type }: KeyAttribute, text: string) => (type === 'N' ? { N: text } : { S: text });

const readPage = (
  client: DynamoDBClient,
  TableName: string,
  request: PageRequest,
): Promise<QueryCommandOutput | ScanCommandOutput> => {
  const start = request.kind === 'index scan' ? request.after : request.from;
  const common = {
    TableName,
    ReturnConsumedCapacity: 'TOTAL',
    ExclusiveStartKey: start && wire(start),
  } as const;

  if (request.kind === 'scan') {
    const segment = request.of > 1 && { Segment: request.segment, TotalSegments: request.of };
    return client.send(new ScanCommand({ ...common, ...segment, ConsistentRead: true }));
  }

  const { name: IndexName, partitionKey, sortKey } = request.index;
  if (request.kind === 'index scan')
    return client.send(new ScanCommand({ ...common, IndexName, Limit: request.limit }));

  const { from, to } = request.range;
  return client.send(
    new QueryCommand({
      ...common,
      IndexName,
      KeyConditionExpression: `#key = :key AND #time ${from === undefined ? '<= :to' : 'BETWEEN :from AND :to'}`,
      ExpressionAttributeNames: { '#key': partitionKey.name, '#time': sortKey.name },
      ExpressionAttributeValues: {
        ':key': keyValue(partitionKey, request.partition),
        ':to': keyValue(sortKey, to),
        ...(from !== undefined && { ':from': keyValue(sortKey, from) }),
      },
    }),
  );
};

const translated = (error: unknown, { table, region, endpoint }: DynamoDbOptions): Error => {
  if (error instanceof OrdersTableError || error instanceof ThrottledError) return error;
  const where = `DynamoDB table ${table} (${endpoint ?? region})`;
  if (error instanceof ResourceNotFoundException) {
    return new OrdersTableError(`${where} does not exist; check LASTRO_ORDERS_TABLE and AWS_REGION`, error);
  }
  if (error instanceof DynamoDBServiceException && throttled.includes(error.name)) {
    return new ThrottledError(`${where} is throttled: ${error.message}`);
  }
  const words = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  // No HTTP status means that the request or its response was lost.
  const status = error instanceof DynamoDBServiceException ? (error.$metadata.httpStatusCode ?? 0) : 0;
  const isConflict =
    error instanceof DynamoDBServiceException && error.name === 'TransactionConflictException';
  const isTransient = isConflict || ((status === 0 || status >= 500) && !(error instanceof TypeError));
  const remedy =
    status === 0
      ? '; set the credentials and AWS_REGION, or AWS_ENDPOINT_URL_DYNAMODB (`lastro sandbox orders` runs a stand-in)'
      : '';
  return new OrdersTableError(`${where} cannot be used: ${words}${remedy}`, error, isTransient);
};
