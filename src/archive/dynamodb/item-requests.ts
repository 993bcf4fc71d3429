import {
  ConditionalCheckFailedException,
  type ConsumedCapacity,
  DeleteItemCommand,
  type DeleteItemCommandOutput,
  type DynamoDBClient,
  GetItemCommand,
  PutItemCommand,
  QueryCommand,
  type AttributeValue as SdkValue,
} from '@aws-sdk/client-dynamodb';
import type { Item } from '../items/item.ts';
import { type Condition, OrdersTableError, type Page, type Put, type Removal } from './orders-table.ts';
import type { Pacing } from './throttling.ts';

export type SdkItems = Record<string, SdkValue>[] | undefined;

// The SDK's value type has an extra member for unknown types; `canonicalItem` rejects such values.
export const rawItems = (items: SdkItems): Item[] => (items ?? []) as unknown as Item[];
export const wire = (item: Item): Record<string, SdkValue> => item as unknown as Record<string, SdkValue>;
const unitsOf = (consumed: { CapacityUnits?: number | undefined } | undefined, least = 0.5): number =>
  consumed?.CapacityUnits ?? least;

export const withUnits = <Response extends { ConsumedCapacity?: ConsumedCapacity | undefined }>(
  response: Response,
): Response & { units: number } => ({ ...response, units: unitsOf(response.ConsumedCapacity) });

/** The SDK's client, and the functions through which each of its requests must be sent. */
export type PacedClient = Pacing & { readonly client: DynamoDBClient };

const ifConditionFailed = (error: unknown): undefined => {
  if (error instanceof ConditionalCheckFailedException) return undefined;
  throw error;
};

export type KeyNames = readonly [partition: string, sort?: string];

/**
 * Requests for items as DynamoDB stores them, with strongly consistent reads. Each takes its key from an item, which
 * may have other attributes too.
 */
export const itemRequests = ({ client, read, write }: PacedClient, TableName: string, keyNames: KeyNames) => {
  const [partitionKey, sortKey] = keyNames;
  const common = { TableName, ReturnConsumedCapacity: 'TOTAL' } as const;
  const keyIn = (item: Item) =>
    wire(Object.fromEntries(Object.entries(item).filter(([name]) => keyNames.includes(name))));

  const get = (item: Item): Promise<Page> =>
    read(async () => {
      const response = await client.send(
        new GetItemCommand({ ...common, Key: keyIn(item), ConsistentRead: true }),
      );
      return { items: rawItems(response.Item && [response.Item]), units: unitsOf(response.ConsumedCapacity) };
    });

  /** Reads the items of an item's partition whose sort key starts with `prefix`. */
  const query = async (item: Item, prefix = ''): Promise<Page> => {
    const isNarrowed = sortKey !== undefined && prefix !== '';
    const request = {
      ...common,
      ConsistentRead: true,
      KeyConditionExpression: `#key = :key${isNarrowed ? ' AND begins_with(#sort, :prefix)' : ''}`,
      ExpressionAttributeNames: { '#key': partitionKey, ...(isNarrowed && { '#sort': sortKey }) },
      ExpressionAttributeValues: wire({
        ':key': item[partitionKey] ?? { NULL: true },
        ...(isNarrowed && { ':prefix': { S: prefix } }),
      }),
    };

    const items: Item[] = [];
    let units = 0;
    let ExclusiveStartKey: Record<string, SdkValue> | undefined;
    do {
      const response = await read(() =>
        client.send(new QueryCommand({ ...request, ExclusiveStartKey })).then(withUnits),
      );
      items.push(...rawItems(response.Items));
      units += response.units;
      ExclusiveStartKey = response.LastEvaluatedKey;
    } while (ExclusiveStartKey);
    return { items, units };
  };

  /** Sends a conditional write. `response` is undefined if the condition failed. */
  const writeIf = (send: () => Promise<DeleteItemCommandOutput>) =>
    write(async (attempt) => {
      const response = await send().catch(ifConditionFailed);
      return { response, isRetry: attempt > 1, units: unitsOf(response?.ConsumedCapacity, 1) };
    });

  const remove = async (item: Item, { expression, names, values }: Condition): Promise<Removal> => {
    const { response, isRetry, units } = await writeIf(() =>
      client.send(
        new DeleteItemCommand({
          ...common,
          Key: keyIn(item),
          ConditionExpression: expression,
          ExpressionAttributeNames: { ...names },
          ExpressionAttributeValues: wire(values),
          ReturnValues: 'ALL_OLD',
        }),
      ),
    );

    if (response) {
      const [old] = rawItems(response.Attributes && [response.Attributes]);
      if (!old)
        throw new OrdersTableError(`${TableName} deleted an order but did not return the deleted item`);
      return { outcome: 'removed', old, units };
    }

    const [found] = (await get(item)).items;
    return found ? { outcome: 'changed', found, units } : { outcome: 'absent', units, repeated: isRetry };
  };

  const put = async (item: Item, over?: Condition): Promise<Put> => {
    const { response, units } = await writeIf(() =>
      client.send(
        new PutItemCommand({
          ...common,
          Item: wire(item),
          ConditionExpression: over?.expression ?? 'attribute_not_exists(#key)',
          ExpressionAttributeNames: over ? { ...over.names } : { '#key': partitionKey },
          ExpressionAttributeValues: over && wire(over.values),
        }),
      ),
    );

    return response
      ? { outcome: 'put', units }
      : { outcome: 'taken', found: (await get(item)).items[0], units };
  };

  return { get, query, remove, put };
};

export type ItemRequests = ReturnType<typeof itemRequests>;
