import { execFile } from 'node:child_process';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { openBackedUp, type Server, startReceiver, startServer } from '../../test/recovery/backed-up.ts';
import { eventually } from '../../test/services/builders/desk.ts';
import { readHead } from '../platform/journal/state.ts';
import { startEmbeddedPostgres } from '../platform/postgres/embedded.ts';
import { newSecrets } from '../platform/security/installation-secrets.ts';
import type { Store } from '../platform/store/store.ts';
import { type BaseBackup, readHome } from './base-backup.ts';
import { type RestoreRequest, restoreHome } from './restore.ts';
import { findChain, planRestore } from './restore-plan.ts';
import { verifyBackups } from './verify.ts';
import { listWal, putSegment, readSegment, type WalArchive } from './wal/archive.ts';
import { type Segment, segmentName } from './wal/segments.ts';

const opened = new AsyncDisposableStack();
let root: string;
let store: Store;
let server: Server;
let archive: WalArchive;
/**
 * The segments after the base backup: one for each of the first two test commits, and a partial one with the
 * third.
 */
let segments: readonly Segment[];
let between: Date;

beforeAll(async () => {
  ({ root, store, server } = await openBackedUp(opened));
  const receiver = startReceiver(store, { LASTRO_HOME: server.home });
  opened.defer(receiver.stop);
  await server.untilCopied();
  for (const name of ['first', 'second']) {
    await server.act(name);
    await server.db.query('SELECT pg_switch_wal()');
  }
  between = (await server.db.query("SELECT clock_timestamp() + interval '1 ms' AS at, pg_sleep(0.003)"))
    .rows[0].at;
  // Write a WAL record that spans several pages.
  await server.db.query(`SELECT pg_logical_emit_message(false, 'test', repeat('x', 50000))`);
  await server.act('third');
  await server.untilCopied();
  const chain = await findChain({ store });
  ({ archive } = chain);
  ({ segments } = planRestore(chain, undefined));
});
afterAll(() => opened.disposeAsync());

let homes = 0;
const restoreFiles = async (request: Partial<RestoreRequest> = {}): Promise<string> => {
  const home = join(root, `restored-${++homes}`);
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  await restoreHome({ store, ...request }, home);
  return home;
};
const restore = async (request: Partial<RestoreRequest> = {}): Promise<Server> => {
  const restored = await startServer(await restoreFiles(request));
  onTestFinished(restored.stop);
  return restored;
};

/** Replaces the contents of the second segment until the test ends. */
const replaceSecond = async (change: (bytes: Buffer) => Buffer | Promise<Buffer>): Promise<void> => {
  const second = segments[1] as Segment;
  const bytes = await readSegment(archive, second);
  await putSegment(archive, second, await change(Buffer.from(bytes)));
  onTestFinished(() => putSegment(archive, second, bytes));
};

describe('a restore', () => {
  it("refuses a restore if a WAL segment holds the previous segment's bytes, and restores up to the damage only with --incomplete", async () => {
    const intact = await verifyBackups({ store });
    expect(intact).toMatchObject({ intact: true, backups: 1, segments: 3 });
    expect(intact.restorable[0]?.to.getTime()).toBeGreaterThanOrEqual(between.getTime());
    await replaceSecond(() => readSegment(archive, segments[0] as Segment));
    await expect(restoreFiles()).rejects.toThrow(/holds the WAL at .* --incomplete/);
    const damaged = await verifyBackups({ store });
    expect(damaged).toMatchObject({
      intact: false,
      segments: 1,
      problems: [expect.stringContaining('holds the WAL at')],
    });
    expect(damaged.restorable[0]?.to.getTime()).toBeLessThan(between.getTime());
    expect(await (await restore({ incomplete: true })).acts()).toEqual(['first']);
  });

  it('the restored server does not start if replay ends before the last stored WAL record', async () => {
    await replaceSecond((bytes) => bytes.fill(0xff, 64, 68));
    expect(await verifyBackups({ store })).toMatchObject({
      problems: [expect.stringContaining('invalid record')],
    });
    await expect(startEmbeddedPostgres({ home: await restoreFiles() })).rejects.toThrow(
      'before configured recovery target was reached',
    );
  });

  it('restores signing keys that were created after the base backup', async () => {
    await writeFile(join(server.home, 'signing-keys.json'), 'new keys\n');
    const [backup] = (await findChain({ store })).backups as [BaseBackup];
    await eventually(
      'the keys in the backup',
      async () => (await readHome(store, backup))?.includes('new keys') || undefined,
    );
    expect(await readFile(join(await restoreFiles(), 'signing-keys.json'), 'utf8')).toBe('new keys\n');
  });

  it('refuses a restore if a WAL segment is missing', async () => {
    const name = segmentName(segments[1] as Segment, archive.segmentBytes);
    const file = join(root, 'store', 'backup', 'wal', archive.system, name);
    const bytes = await readFile(file);
    await rm(file);
    onTestFinished(() => writeFile(file, bytes));
    await expect(restoreFiles()).rejects.toThrow(`${name} is missing`);
    expect(await verifyBackups({ store })).toMatchObject({ intact: false });
  });
});

describe("a restore rehearsal that shares the original server's backup store", () => {
  it('a trial restore from the backups of a server that is still running does not take over the recovery journal in their shared object store', async () => {
    const home = join(root, 'rehearsal');
    const env = { ...process.env, ...(await newSecrets()), LASTRO_HOME: home, OBJECT_STORE: store.url };
    const program = fileURLToPath(new URL('../entry/lastro.ts', import.meta.url));
    let isOver = false;
    const restoring = promisify(execFile)(process.execPath, [program, 'restore', '--json'], { env }).finally(
      () => {
        isOver = true;
      },
    );
    restoring.catch(() => {});
    for (; !isOver; await sleep(100))
      await server.db.query(`SELECT pg_logical_emit_message(true, 'load', '')`);
    const { code, stdout } = await restoring.catch((error) => error);
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      reconciliation: { finished: false, problems: [] },
    });
    expect(await readHead(store)).toBeUndefined();
  });

  it('a trial restore cannot archive its WAL timeline while the original server writes; if both timelines grow, a restore requires --timeline', async () => {
    const rehearsal = await restore({ at: between });
    expect(await rehearsal.acts()).toEqual(['first', 'second']);
    const refused = startReceiver(store, { LASTRO_HOME: rehearsal.home }, { quietMs: 120_000 });
    let isOver = false;
    const refusal = refused.ended
      .catch((error: unknown) => error)
      .finally(() => {
        isOver = true;
      });
    // Keep the original server writing WAL.
    for (; !isOver; await sleep(100)) await server.db.query('SELECT pg_current_xact_id()');
    expect(String(await refusal)).toContain('the original is still writing timeline 1');
    expect((await listWal(archive)).histories.size).toBe(0);

    // Once the original server has been idle long enough, the backup store accepts the rehearsal server's
    // timeline.
    await server.untilCopied();
    const accepted = startReceiver(store, { LASTRO_HOME: rehearsal.home });
    onTestFinished(accepted.stop);
    await eventually('timeline 2', async () => (await listWal(archive)).ends.get(2));
    await server.act('fourth');
    await server.untilCopied();
    await expect(restoreFiles()).rejects.toThrow(
      /timeline 1 was still written after timeline 2 .* --timeline/,
    );
    await expect(restoreFiles({ timeline: 7 })).rejects.toThrow('has no timeline 7');
    expect(await (await restore({ timeline: 1 })).acts()).toEqual(['first', 'second', 'third', 'fourth']);
  });
});
