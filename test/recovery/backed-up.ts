import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { parseConfig } from '../../src/platform/config.ts';
import { ensureEpoch } from '../../src/platform/journal/epochs.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { isWalCopied } from '../../src/platform/postgres/wal-copy.ts';
import { recordAudit } from '../../src/platform/security/audit.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';
import type { Store } from '../../src/platform/store/store.ts';
import { type StreamWalDeps, streamWal } from '../../src/recovery/stream-wal.ts';
import { eventually } from '../services/builders/desk.ts';
import { copyTemplateCluster } from '../services/servers/template-cluster.ts';

/** An embedded PostgreSQL with Lastro's tables. */
export type Server = {
  readonly home: string;
  readonly url: string;
  readonly db: Pool;
  /** Commits a row of the audit trail. */
  readonly act: (name: string) => Promise<void>;
  readonly acts: () => Promise<string[]>;
  /** Waits until everything that is committed is in the backup store. */
  readonly untilCopied: () => Promise<void>;
  readonly stop: () => Promise<void>;
};

/** Starts the embedded PostgreSQL in a `LASTRO_HOME` folder, as a `lastro` command does. */
export const startServer = async (home: string): Promise<Server> => {
  const server = await startEmbeddedPostgres({ home });
  const db = openPool({ url: server.url });
  await migrate(db);
  await ensureEpoch(db);
  return {
    home,
    url: server.url,
    db,
    act: (resource) => recordAudit(db, { at: new Date(), by: 'test', action: 'test', resource }),
    acts: async () => {
      const { rows } = await db.query(
        `SELECT recurso FROM trilha_auditoria WHERE acao = 'test' ORDER BY transacao`,
      );
      return rows.map((row) => String(row.recurso));
    },
    untilCopied: async () => {
      await eventually('a receiver that confirms the WAL', async () => {
        const { rowCount } = await db.query('SELECT FROM pg_stat_replication WHERE flush_lsn IS NOT NULL');
        return (rowCount === 1 && (await isWalCopied(db, 200))) || undefined;
      });
    },
    stop: async () => {
      if (!db.ended) await db.end();
      await server.stop();
    },
  };
};

/** A WAL receiver, as in `lastro backup`. `ended` rejects if it fails permanently. */
export type Receiver = {
  readonly log: string[];
  readonly ended: Promise<void>;
  readonly stop: () => Promise<void>;
};

export const startReceiver = (
  store: Store,
  env: NodeJS.ProcessEnv,
  timing: StreamWalDeps['timing'] = {},
): Receiver => {
  const stopping = new AbortController();
  const log: string[] = [];
  const ended = streamWal({
    config: parseConfig(env),
    store,
    signal: stopping.signal,
    notice: (line) => log.push(line),
    timing: { quietMs: 0, ...timing },
  });
  const settled = ended.catch(() => {});
  return {
    log,
    ended,
    stop: () => {
      stopping.abort();
      return settled;
    },
  };
};

/**
 * Creates a database and an empty backup store in a temporary folder. Both are released when `opened` is
 * disposed.
 */
export const openBackedUp = async (opened: AsyncDisposableStack) => {
  const root = await mkdtemp(join(tmpdir(), 'lastro-recovery-'));
  opened.defer(() => rm(root, { recursive: true, force: true }));
  const store = await openDirectoryStore(join(root, 'store'));
  await copyTemplateCluster(join(root, 'first'));
  const server = await startServer(join(root, 'first'));
  opened.defer(server.stop);
  return { root, store, server };
};
