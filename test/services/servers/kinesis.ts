import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createRequire } from 'node:module';
import {
  CreateStreamCommand,
  DescribeStreamSummaryCommand,
  type KinesisClient,
} from '@aws-sdk/client-kinesis';
import { openKinesisClient } from '../../../src/pipelines/streams/kinesis-source.ts';

const kinesalite = createRequire(import.meta.url)('kinesalite') as (options: object) => Server;

export type KinesisStandIn = {
  readonly client: KinesisClient;
  readonly createStream: (name: string, shards: number) => Promise<void>;
  /** Resolves once a split or merge of the stream is done. */
  readonly untilActive: (name: string) => Promise<void>;
  /** The next calls of an operation, such as `GetRecords`, fail with these errors. */
  readonly failNext: (operation: string, ...errors: string[]) => void;
  readonly close: () => Promise<void>;
};

/**
 * Starts kinesalite, which emulates Kinesis shards, sequence numbers and shard closing. Clients find it
 * through `AWS_ENDPOINT_URL_KINESIS`.
 */
export const startKinesis = async (): Promise<KinesisStandIn> => {
  const failures = new Map<string, string[]>();
  const options = { createStreamMs: 0, updateStreamMs: 0, deleteStreamMs: 0 };
  const [answer] = kinesalite(options).listeners('request') as RequestListener[];
  const server = createServer((request, response) => {
    const operation = String(request.headers['x-amz-target']).split('.')[1] ?? '';
    const error = failures.get(operation)?.shift();
    if (error === undefined) {
      answer?.(request, response);
      return;
    }
    response.writeHead(400, { 'content-type': 'application/x-amz-json-1.1' });
    response.end(JSON.stringify({ __type: error, message: 'said by the test' }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  const settings = {
    AWS_ENDPOINT_URL_KINESIS: `http://127.0.0.1:${address.port}`,
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
  };
  const before = Object.keys(settings).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, settings);
  const client = openKinesisClient('sa-east-1');
  const untilActive = async (name: string): Promise<void> => {
    for (;;) {
      const { StreamDescriptionSummary: summary } = await client.send(
        new DescribeStreamSummaryCommand({ StreamName: name }),
      );
      if (summary?.StreamStatus === 'ACTIVE') return;
    }
  };
  return {
    client,
    createStream: async (name, shards) => {
      await client.send(new CreateStreamCommand({ StreamName: name, ShardCount: shards }));
      await untilActive(name);
    },
    untilActive,
    failNext: (operation, ...errors) => void failures.set(operation, errors),
    close: async () => {
      client.destroy();
      server.close();
      for (const [name, value] of before) {
        if (value === undefined) delete process.env[name];
        else process.env[name] = value;
      }
    },
  };
};
