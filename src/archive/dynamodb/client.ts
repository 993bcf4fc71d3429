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
  type TableDescription,
} from '@aws-sdk/client-dynamodb';
import { awsRequests } from '../../platform/proxy.ts';
import { asOrder } from '../mapping/as-order.ts';
import { keyText, splitOrder } from '../mapping/item-keys.ts';
import { keyOf, type TableMapping, usesItemKeys } from '../mapping/mapping.ts';
import type { Item } from './item.ts';
import { itemRequests, rawItems, unitsOf, wire } from './item-requests.ts';
import { joinedOrders } from './joined-orders.ts';
import {
  type OrdersTable,
  OrdersTableError,
  type Page,
  type PagePosition,
  type PageRequest,
  type TableFacts,
  ThrottledError,
} from './orders-table.ts';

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
};

/** The partition key of the standard orders table. */
const ownKey = { name: 'ordem_id', type: 'S' };

const indexName = 'por_area_data';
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
  return { client, known };
};

/**
 * Opens the orders table in Amazon DynamoDB or an emulator. The SDK's retries are disabled: `throttling.ts`
 * retries instead, so that it can slow down when throttled.
 */
export const openDynamoDb = (options: DynamoDbOptions): { table: OrdersTable; close: () => void } => {
  const { client, known } = openClient(options);
  const { table: TableName, mapping } = options;
  const requests = itemRequests(client, TableName, [(mapping?.key ?? ownKey).name, mapping?.sortKey?.name]);
  const joined = mapping && usesItemKeys(mapping) ? joinedOrders(requests, mapping) : undefined;
  const keyFor = (id: string): Item => (mapping ? keyOf(mapping, id) : { ordem_id: { S: id } });
  const orderOf = (item: Item): Item => asOrder(item, mapping) ?? item;
  const withOrders = (page: Page): Page => ({
    ...page,
    items: page.items.map((item) => asOrder(item, mapping)).filter((order) => order !== null),
  });

  const page = async (request: PageRequest): Promise<Page> => {
    const response = await readPage(client, TableName, request);
    const stored = {
      items: rawItems(response.Items),
      next: response.LastEvaluatedKey as unknown as PagePosition | undefined,
      units: unitsOf(response.ConsumedCapacity),
    };
    return withOrders(joined ? await joined.inPage(stored) : stored);
  };

  const get = async (ids: readonly string[]): Promise<Page> => {
    const items: Item[] = [];
    let units = 0;
    // DynamoDB refuses a request that repeats a key.
    let keys = [...new Set(ids)].map(keyFor).map(wire);
    while (keys.length > 0) {
      const response = await client.send(
        new BatchGetItemCommand({
          RequestItems: { [TableName]: { Keys: keys, ConsistentRead: true } },
          ReturnConsumedCapacity: 'TOTAL',
        }),
      );
      const found = rawItems(response.Responses?.[TableName]);
      items.push(...found);
      units += response.ConsumedCapacity?.[0]?.CapacityUnits ?? found.length;
      const left = response.UnprocessedKeys?.[TableName]?.Keys ?? [];
      // A response with no items and with unprocessed keys means that the read was throttled.
      if (found.length === 0 && left.length > 0)
        throw new ThrottledError(`reads of ${TableName} are throttled`);
      keys = left;
    }
    return { items, units };
  };

  const table: OrdersTable = {
    describe: () => known(() => describe(client, TableName, mapping)),
    page: (request) => known(() => page(request)),
    get: (ids) => known(async () => withOrders(await (joined ? joined.byId(ids) : get(ids)))),
    remove: (orderId, condition) =>
      known(async () => {
        const removal = await requests.remove(keyFor(orderId), condition);
        if (removal.outcome === 'removed') return { ...removal, old: orderOf(removal.old) };
        return removal.outcome === 'changed' ? { ...removal, found: orderOf(removal.found) } : removal;
      }),
    put: (order) =>
      known(async () => {
        const [item, related] = splitOrder(order);
        if (related)
          throw new OrdersTableError(
            'an order of several items needs a mapping of version 3; set LASTRO_ORDERS_MAPPING',
          );
        const put = await requests.put(item);
        return put.found ? { ...put, found: orderOf(put.found) } : put;
      }),
    byKey: mapping &&
      joined && {
        isIdInPartitionKey: joined.isIdInPartitionKey,
        hasRelated: joined.hasRelated,
        keyOf: (item) => keyText(item, mapping),
        read: (order) => known(() => joined.read(order)),
        remove: (item, condition) => known(() => requests.remove(item, condition)),
        put: (item) => known(() => requests.put(item)),
      },
  };
  return { table, close: () => client.destroy() };
};

const describe = async (
  client: DynamoDBClient,
  TableName: string,
  mapping: TableMapping | undefined,
): Promise<TableFacts> => {
  const { Table } = await client.send(new DescribeTableCommand({ TableName }));
  const schemaText = (keys: readonly { name: string; type: string }[]): string =>
    keys.map(({ name, type }) => `${name} (${type})`).join(' and ');
  const { key = ownKey, sortKey } = mapping ?? {};
  const expected = schemaText([key, ...(sortKey ? [{ ...sortKey, type: sortKey.type ?? 'S' }] : [])]);
  const found = schemaText(keysOf(Table));
  if (found !== expected)
    throw new OrdersTableError(
      `expected the key of table ${TableName} to be ${expected}, found ${found}; run \`lastro archive adopt ${TableName}\` to generate a mapping`,
    );
  const index = Table?.GlobalSecondaryIndexes?.find((each) => each.IndexName === indexName);
  const { ProjectionType, NonKeyAttributes = [] } = index?.Projection ?? {};
  const isUsable =
    mapping === undefined && index !== undefined && (index.IndexStatus ?? 'ACTIVE') === 'ACTIVE';
  return {
    name: TableName,
    items: Table?.ItemCount ?? 0,
    bytes: Table?.TableSizeBytes ?? 0,
    index: isUsable
      ? {
          items: index.ItemCount ?? Table?.ItemCount ?? 0,
          whole:
            ProjectionType === 'ALL' ||
            ['data_atualizacao', 'status_ordem'].every((name) => NonKeyAttributes.includes(name)),
        }
      : null,
  };
};

/** Returns the table's partition key, followed by its sort key if it has one. */
export const keysOf = (table: TableDescription | undefined): { name: string; type: string }[] =>
  (table?.KeySchema ?? []).map(({ AttributeName: name = '' }) => ({
    name,
    type: table?.AttributeDefinitions?.find((each) => each.AttributeName === name)?.AttributeType ?? '',
  }));

const readPage = (
  client: DynamoDBClient,
  TableName: string,
  request: PageRequest,
): Promise<QueryCommandOutput | ScanCommandOutput> => {
  if (request.kind === 'area')
    return client.send(
      new QueryCommand({
        TableName,
        IndexName: indexName,
        KeyConditionExpression: 'area_id = :area AND data_criacao < :before',
        ExpressionAttributeValues: {
          ':area': { S: request.areaId },
          ':before': { S: request.createdBefore },
        },
        ReturnConsumedCapacity: 'TOTAL',
        ExclusiveStartKey: request.from,
      }),
    );
  return client.send(
    new ScanCommand(
      request.kind === 'scan'
        ? {
            TableName,
            ConsistentRead: true,
            ReturnConsumedCapacity: 'TOTAL',
            ...(request.of > 1 ? { Segment: request.segment, TotalSegments: request.of } : {}),
            ExclusiveStartKey: request.from,
          }
        : {
            TableName,
            IndexName: indexName,
            Limit: 1,
            ReturnConsumedCapacity: 'TOTAL',
            ExclusiveStartKey: request.after,
          },
    ),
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
