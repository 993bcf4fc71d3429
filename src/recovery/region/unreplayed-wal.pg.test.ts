// @module-tag slow
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openBackedUp, startReceiver, startServer } from '../../../test/recovery/backed-up.ts';
import { parseConfig } from '../../platform/config.ts';
import { openDirectoryStore } from '../../platform/store/directory.ts';
import { appendRecord, readHolder } from '../lease-store/records.ts';
import { restoreHome } from '../restore.ts';
import { enterRegion } from './enter.ts';
import { findUnreplayedCommit } from './unreplayed-wal.ts';

it('a server that was promoted without the stored WAL takes no lease until the loss is accepted', async () => {
  await using opened = new AsyncDisposableStack();
  const { root, store, server } = await openBackedUp(opened);
  const receiver = startReceiver(store, { LASTRO_HOME: server.home });
  opened.defer(receiver.stop);
  await server.untilCopied();
  await server.act('replicated');
  const lagsAt = new Date(Date.now() + 1);
  await server.db.query('SELECT pg_sleep(0.05)');
  await server.act('only in the backups');
  await server.untilCopied();
  await receiver.stop();

  const lease = await openDirectoryStore(join(root, 'lease'));
  const first = { region: 'first', data: 'first', alone: true };
  await appendRecord(lease, undefined, first);
  const promote = async (name: string, at?: Date) => {
    await restoreHome({ store, at }, join(root, name));
    const { url, db, stop } = await startServer(join(root, name));
    opened.defer(stop);
    const env = { AWS_REGION: 'second', REGION_LEASE: lease.url, REGION_LEASE_SECONDS: '3' };
    return { db, config: parseConfig({ ...env, DATABASE_URL: url, BACKUP_STORE: store.url }) };
  };

  const whole = await promote('whole');
  expect(await findUnreplayedCommit(whole.config, whole.db)).toBeUndefined();

  const { config } = await promote('lagging', lagsAt);
  const refused = Promise.withResolvers<string>();
  const notice = (line: string): void => void (line.includes('give-up') && refused.resolve(line));
  const entering = enterRegion(config, { signal: new AbortController().signal, notice, onLost: () => {} });
  expect(await Promise.race([refused.promise, entering])).toContain('the backups have commits until');

  await appendRecord(lease, await readHolder(lease), { ...first, alone: false });
  await (await entering).close();
  expect((await readHolder(lease))?.holder.region).toBe('second');
}, 120_000);
