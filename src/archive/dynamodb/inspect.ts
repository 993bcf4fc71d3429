import {
  DescribeTableCommand,
  DescribeTimeToLiveCommand,
  DynamoDBServiceException,
  ScanCommand,
} from '@aws-sdk/client-dynamodb';
import { type DynamoDbOptions, openClient } from './client.ts';
import { keysOf, listIndexes } from './indexes.ts';
import { rawItems, withUnits } from './item-requests.ts';

/** Number of scan segments that the sample is drawn from. */
const parts = 8;

/** Reads the table's definition and some of its items, spread over it. Changes nothing. @throws OrdersTableError */
export const inspectTable = async (options: DynamoDbOptions, size: number) => {
  const { client, known, read } = openClient(options);
  const { table: TableName } = options;
  try {
    return await known(async () => {
      const { Table } = await client.send(new DescribeTableCommand({ TableName }));
      const scan = {
        TableName,
        TotalSegments: parts,
        Limit: Math.ceil(size / parts),
        ReturnConsumedCapacity: 'TOTAL',
      } as const;
      const pages = await Promise.all(
        Array.from({ length: parts }, (_, Segment) =>
          read(() => client.send(new ScanCommand({ ...scan, Segment })).then(withUnits)),
        ),
      );
      return {
        name: TableName,
        keys: keysOf(Table),
        indexes: listIndexes(Table),
        /** DynamoDB's own count, up to six hours old. */
        items: Table?.ItemCount ?? 0,
        /** The TTL attribute; null if TTL is disabled, undefined if that could not be determined. */
        ttl: await client.send(new DescribeTimeToLiveCommand({ TableName })).then(
          ({ TimeToLiveDescription: ttl }) =>
            ttl?.TimeToLiveStatus === 'ENABLED' ? (ttl.AttributeName ?? null) : null,
          (error: unknown) => {
            // An emulator may not implement this call, and the IAM role may not allow it.
            if (error instanceof DynamoDBServiceException) return undefined;
            throw error;
          },
        ),
        sample: pages.flatMap(({ Items }) => rawItems(Items)),
      };
    });
  } finally {
    client.destroy();
  }
};

/** The definition of a table with an unknown schema, and a sample of its items. */
export type InspectedTable = Awaited<ReturnType<typeof inspectTable>>;
