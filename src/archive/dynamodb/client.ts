import {
  BatchGetItemCommand,
  ConditionalCheckFailedException,
  DeleteItemCommand,
  DescribeTableCommand,
  DynamoDBClient,
  DynamoDBServiceException,
  GetItemCommand,
  PutItemCommand,
  QueryCommand,
  type QueryCommandOutput,
  ResourceNotFoundException,
  ScanCommand,
  type ScanCommandOutput,
  type AttributeValue as SdkValue,
  type TableDescription,
} from '@aws-sdk/client-dynamodb';
import { awsRequests } from '../../platform/proxy.ts';
import { asOrder } from '../mapping/as-order.ts';
import { keyOf, type TableMapping } from '../mapping/mapping.ts';
import { type Item, storedItem, textOf } from './item.ts';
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

type Items = Record<string, SdkValue>[] | undefined;
// The SDK's value type has an extra member for unknown types; `canonicalItem` rejects such values.
export const rawItems = (items: Items): Item[] => (items ?? []) as unknown as Item[];
const wire = (item: Item): Record<string, SdkValue> => item as unknown as Record<string, SdkValue>;
const unitsOf = (consumed: { CapacityUnits?: number | undefined } | undefined, least = 0.5): number =>
  consumed?.CapacityUnits ?? least;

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
  const keyName = (mapping?.key ?? ownKey).name;
  const keyFor = (id: string) => wire(mapping ? keyOf(mapping, id) : { ordem_id: { S: id } });
  const itemsOf = (items: Items): Item[] =>
    rawItems(items)
      .map((item) => asOrder(item, mapping))
      .filter((order) => order !== null);
  const pageOf = (
    response: Pick<QueryCommandOutput, 'Items' | 'LastEvaluatedKey' | 'ConsumedCapacity'>,
  ): Page => ({
    items: itemsOf(response.Items),
    next: response.LastEvaluatedKey as unknown as PagePosition | undefined,
    units: unitsOf(response.ConsumedCapacity),
  });
  const get = async (ids: readonly string[]): Promise<Page> => {
    const items: Item[] = [];
    let units = 0;
    // DynamoDB refuses a request that repeats a key.
    let keys = [...new Set(ids)].map(keyFor);
    while (keys.length > 0) {
      const response = await client.send(
        new BatchGetItemCommand({
          RequestItems: { [TableName]: { Keys: keys, ConsistentRead: true } },
          ReturnConsumedCapacity: 'TOTAL',
        }),
      );
      const found = itemsOf(response.Responses?.[TableName]);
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
  const getOne = async (id: string): Promise<{ item?: Item; units: number }> => {
    const response = await client.send(
      new GetItemCommand({
        TableName,
        Key: keyFor(id),
        ConsistentRead: true,
        ReturnConsumedCapacity: 'TOTAL',
      }),
    );
    const [item] = itemsOf(response.Item ? [response.Item] : []);
    return { item, units: unitsOf(response.ConsumedCapacity) };
  };
  const table: OrdersTable = {
    describe: () => known(() => describe(client, TableName, mapping)),
    page: (request) => known(async () => pageOf(await readPage(client, TableName, request))),
    get: (ids) => known(() => get(ids)),
    remove: (orderId, { expression, names, values }) =>
      known(async () => {
        try {
          const response = await client.send(
            new DeleteItemCommand({
              TableName,
              Key: keyFor(orderId),
              ConditionExpression: expression,
              ExpressionAttributeNames: { ...names },
              ExpressionAttributeValues: wire(values),
              ReturnValues: 'ALL_OLD',
              ReturnConsumedCapacity: 'TOTAL',
            }),
          );
          const [old] = itemsOf(response.Attributes ? [response.Attributes] : []);
          if (!old)
            throw new OrdersTableError(`${TableName} deleted an order but did not return the deleted item`);
          return { outcome: 'removed', old, units: unitsOf(response.ConsumedCapacity, 1) };
        } catch (error) {
          if (!(error instanceof ConditionalCheckFailedException)) throw error;
          const { item, units } = await getOne(orderId);
          return item
            ? { outcome: 'changed', found: item, units: units + 1 }
            : { outcome: 'absent', units: units + 1 };
        }
      }),
    put: (item) =>
      known(async () => {
        try {
          const response = await client.send(
            new PutItemCommand({
              TableName,
              Item: wire(storedItem(item)),
              ConditionExpression: 'attribute_not_exists(#key)',
              ExpressionAttributeNames: { '#key': keyName },
              ReturnConsumedCapacity: 'TOTAL',
            }),
          );
          return { outcome: 'put', units: unitsOf(response.ConsumedCapacity, 1) };
        } catch (error) {
          if (!(error instanceof ConditionalCheckFailedException)) throw error;
          const found = await getOne(textOf(item.ordem_id) ?? '');
          return { outcome: 'taken', found: found.item, units: found.units + 1 };
        }
      }),
  };
  return { table, close: () => client.destroy() };
};

const describe = async (
  client: DynamoDBClient,
  TableName: string,
  mapping: TableMapping | undefined,
): Promise<TableFacts> => {
  const { Table } = await client.send(new DescribeTableCommand({ TableName }));
  const keyText = (keys: readonly { name: string; type: string }[]): string =>
    keys.map(({ name, type }) => `${name} (${type})`).join(' and ');
  const { key = ownKey, sortKey } = mapping ?? {};
  const expected = keyText([key, ...(sortKey ? [{ ...sortKey, type: 'S' }] : [])]);
  const found = keyText(keysOf(Table));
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
