import {
  ConditionalCheckFailedException,
  DeleteItemCommand,
  type DynamoDBClient,
  GetItemCommand,
  PutItemCommand,
  QueryCommand,
  type AttributeValue as SdkValue,
} from '@aws-sdk/client-dynamodb';
import type { Item } from './item.ts';
import { type Condition, OrdersTableError, type Page, type Put, type Removal } from './orders-table.ts';

export type SdkItems = Record<string, SdkValue>[] | undefined;

// The SDK's value type has an extra member for unknown types; `canonicalItem` rejects such values.
export const rawItems = (items: SdkItems): Item[] => (items ?? []) as unknown as Item[];
export const wire = (item: Item): Record<string, SdkValue> => item as unknown as Record<string, SdkValue>;
export const unitsOf = (consumed: { CapacityUnits?: number | undefined } | undefined, least = 0.5): number =>
  consumed?.CapacityUnits ?? least;

export type KeyNames = readonly [partition: string, sort?: string];

/**
 * Requests for items as DynamoDB stores them, with strongly consistent reads. Each takes its key from an item, which
 * may have other attributes too.
 */
export const itemRequests = (client: DynamoDBClient, TableName: string, keyNames: KeyNames) => {
  const [partitionKey, sortKey] = keyNames;
  const common = { TableName, ReturnConsumedCapacity: 'TOTAL' } as const;
  const keyIn = (item: Item) =>
    wire(Object.fromEntries(Object.entries(item).filter(([name]) => keyNames.includes(name))));

  const get = async (item: Item): Promise<Page> => {
    const response = await client.send(
      new GetItemCommand({ ...common, Key: keyIn(item), ConsistentRead: true }),
    );
    return { items: rawItems(response.Item && [response.Item]), units: unitsOf(response.ConsumedCapacity) };
  };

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
      const response = await client.send(new QueryCommand({ ...request, ExclusiveStartKey }));
      items.push(...rawItems(response.Items));
      units += unitsOf(response.ConsumedCapacity);
      ExclusiveStartKey = response.LastEvaluatedKey;
    } while (ExclusiveStartKey);
    return { items, units };
  };

  const remove = async (item: Item, { expression, names, values }: Condition): Promise<Removal> => {
    try {
      const response = await client.send(
        new DeleteItemCommand({
          ...common,
          Key: keyIn(item),
          ConditionExpression: expression,
          ExpressionAttributeNames: { ...names },
          ExpressionAttributeValues: wire(values),
          ReturnValues: 'ALL_OLD',
        }),
      );
      const [old] = rawItems(response.Attributes && [response.Attributes]);
      if (!old)
        throw new OrdersTableError(`${TableName} deleted an order but did not return the deleted item`);
      return { outcome: 'removed', old, units: unitsOf(response.ConsumedCapacity, 1) };
    } catch (error) {
      if (!(error instanceof ConditionalCheckFailedException)) throw error;
      const { items, units } = await get(item);
      const [found] = items;
      return found
        ? { outcome: 'changed', found, units: units + 1 }
        : { outcome: 'absent', units: units + 1 };
    }
  };

  const put = async (item: Item): Promise<Put> => {
    try {
      const response = await client.send(
        new PutItemCommand({
          ...common,
          Item: wire(item),
          ConditionExpression: 'attribute_not_exists(#key)',
          ExpressionAttributeNames: { '#key': partitionKey },
        }),
      );
      return { outcome: 'put', units: unitsOf(response.ConsumedCapacity, 1) };
    } catch (error) {
      if (!(error instanceof ConditionalCheckFailedException)) throw error;
      const { items, units } = await get(item);
      return { outcome: 'taken', found: items[0], units: units + 1 };
    }
  };

  return { get, query, remove, put };
};

export type ItemRequests = ReturnType<typeof itemRequests>;
