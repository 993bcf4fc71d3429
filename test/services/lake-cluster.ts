import { seaweedKeys, startSeaweed } from './seaweed.ts';
import { startTrinoServer, type TrinoServer } from './trino-server.ts';

export type LakeCluster = Pick<TrinoServer, 'killWorker' | 'ask' | 'stop'> & {
  /** Settings that make Lastro store its lake on this S3 server and transform with this Trino. */
  readonly env: Record<string, string>;
};

/** A real Trino of two nodes over a real S3 server, with the lake's catalog in this database. */
export const startLakeCluster = async (databaseUrl: string): Promise<LakeCluster> => {
  const s3 = await startSeaweed();
  const storage = [
    'fs.native-s3.enabled=true',
    `s3.endpoint=${s3.endpoint}`,
    's3.region=us-east-1',
    's3.path-style-access=true',
    `s3.aws-access-key=${seaweedKeys.accessKeyId}`,
    `s3.aws-secret-key=${seaweedKeys.secretAccessKey}`,
  ];
  const trino = await startTrinoServer(databaseUrl, 's3://lake/desk/warehouse', undefined, {
    storage,
    workers: 1,
  }).catch(async (error: unknown) => {
    await s3.stop();
    throw error;
  });
  return {
    killWorker: trino.killWorker,
    ask: trino.ask,
    env: {
      DATABASE_URL: databaseUrl,
      OBJECT_STORE: 's3://lake/desk',
      AWS_ENDPOINT_URL: s3.endpoint,
      AWS_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: seaweedKeys.accessKeyId,
      AWS_SECRET_ACCESS_KEY: seaweedKeys.secretAccessKey,
      TRANSFORM_ENGINE: 'trino',
      TRINO_URL: trino.url,
    },
    stop: async () => {
      await trino.stop();
      await s3.stop();
    },
  };
};
