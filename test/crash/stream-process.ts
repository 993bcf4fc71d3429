import { jdbcCatalog } from '../../src/lake/catalog/jdbc.ts';
import { openLake } from '../../src/lake/iceberg/tables.ts';
import { consumeStream } from '../../src/pipelines/streams/consume-stream.ts';
import { openKafkaTopic } from '../../src/pipelines/streams/kafka-source.ts';
import { LeaseHeldError } from '../../src/platform/ledger/leases.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';

/** A killable process that consumes Kafka topics. Arguments: DATABASE FOLDER BROKER TOPIC… */
const [url = '', folder = '', broker = '', ...topics] = process.argv.slice(2);
const pool = openPool({ url, max: topics.length });
const lake = openLake({ store: await openDirectoryStore(folder), catalog: jdbcCatalog({ db: pool }) });
const clock = (): Date => new Date();
const deps = { pool, lake, clock, gatherMs: 100, leaseTtlMs: 1_500 };
const follow = async (topic: string): Promise<void> => {
  const open = () => openKafkaTopic({ kind: 'kafka', topic, brokers: [broker], tls: false }, clock);
  for (;;) {
    await consumeStream(deps, topic, open, new AbortController().signal).catch((error: unknown) => {
      if (!(error instanceof LeaseHeldError)) console.error(error);
    });
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
};
await Promise.all(topics.map(follow));
