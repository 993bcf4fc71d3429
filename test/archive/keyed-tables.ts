import {
  BatchWriteItemCommand,
  CreateTableCommand,
  DeleteItemCommand,
  DescribeTableCommand,
  DynamoDBClient,
  PutItemCommand,
  paginateScan,
} from '@aws-sdk/client-dynamodb';
import { vi } from 'vitest';
import { startOrdersTable } from '../../sandbox/orders-table.ts';
import type { TableMapping } from '../../src/archive/mapping/mapping.ts';

/** A table keyed by customer, in which an order's signers and events are items of their own. */
export const severalItemsMapping: TableMapping = {
  version: 3,
  key: { name: 'PK', type: 'S', prefix: 'CUSTOMER#' },
  sortKey: { name: 'SK', value: 'ORDER#*' },
  orderId: 'SK#2',
  relatedItems: { signers: '{sortKey}#SIGNER#', events: '{sortKey}#EVENT#' },
  attributes: {
    area_id: '=CRD01',
    cliente_requisitante_id: 'PK#2',
    data_criacao: 'at',
    data_atualizacao: 'at',
    status_ordem: 'status',
    participantes: '@signers',
    logs_eventos: '@events',
  },
  participant: { cliente_participante_id: 'email' },
  statuses: {},
  timeZone: 'UTC',
};

/** An item with only strings and numbers. */
export type Plain = Readonly<Record<string, string | number>>;

const wireOf = (item: Plain) =>
  Object.fromEntries(
    Object.entries(item).map(([name, value]) => [
      name,
      typeof value === 'number' ? { N: String(value) } : { S: value },
    ]),
  );

/** Items as text that is the same whatever their order and that of their attributes. */
export const sortedTexts = (items: readonly object[]): string[] =>
  items.map((item) => JSON.stringify(Object.entries(item).sort())).sort();

export type TestIndex = { readonly name: string; readonly keys: readonly string[] };

const keySchema = (keys: readonly string[]) =>
  keys.map((AttributeName, at) => ({ AttributeName, KeyType: at === 0 ? 'HASH' : 'RANGE' }) as const);

const indexDefinition = ({ name, keys }: TestIndex) => ({
  IndexName: name,
  KeySchema: keySchema(keys),
  Projection: { ProjectionType: 'KEYS_ONLY' as const },
});

/** A DynamoDB stand-in with tables of any key, as the bank's own programs use it. */
export const startKeyedTables = async (
  start: () => Promise<{ url: string; close: () => Promise<void> }> = startOrdersTable,
) => {
  const standIn = await start();
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
  const connection = { endpoint: standIn.url, region: 'us-east-1', credentials };
  const client = new DynamoDBClient(connection);

  const put = async (TableName: string, ...items: readonly Plain[]): Promise<void> => {
    for (const item of items) await client.send(new PutItemCommand({ TableName, Item: wireOf(item) }));
  };

  const create = async (
    TableName: string,
    keys: readonly string[],
    items: readonly Plain[],
    indexes: readonly TestIndex[] = [],
  ): Promise<void> => {
    await client.send(
      new CreateTableCommand({
        TableName,
        BillingMode: 'PAY_PER_REQUEST',
        KeySchema: keySchema(keys),
        GlobalSecondaryIndexes: indexes.length > 0 ? indexes.map(indexDefinition) : undefined,
        AttributeDefinitions: [...new Set([...keys, ...indexes.flatMap((index) => index.keys)])].map(
          (AttributeName) => ({
            AttributeName,
            AttributeType: typeof items[0]?.[AttributeName] === 'number' ? 'N' : 'S',
          }),
        ),
      }),
    );
    const describeTable = new DescribeTableCommand({ TableName });
    await vi.waitUntil(
      async () => (await client.send(describeTable)).Table?.TableStatus === 'ACTIVE',
      30_000,
    );

    for (let at = 0; at < items.length; at += 25) {
      const puts = items.slice(at, at + 25).map((item) => ({ PutRequest: { Item: wireOf(item) } }));
      await client.send(new BatchWriteItemCommand({ RequestItems: { [TableName]: puts } }));
    }
  };

  const contents = async (TableName: string): Promise<string[]> => {
    const items: object[] = [];
    for await (const { Items = [] } of paginateScan({ client }, { TableName }))
      for (const item of Items)
        items.push(
          Object.fromEntries(Object.entries(item).map(([name, { S, N }]) => [name, S ?? Number(N)])),
        );
    return sortedTexts(items);
  };

  return {
    connection,
    create,
    put,
    contents,
    remove: (TableName: string, key: Plain) =>
      client.send(new DeleteItemCommand({ TableName, Key: wireOf(key) })),
    close: async (): Promise<void> => {
      client.destroy();
      await standIn.close();
    },
  };
};

export type KeyedTables = Awaited<ReturnType<typeof startKeyedTables>>;
