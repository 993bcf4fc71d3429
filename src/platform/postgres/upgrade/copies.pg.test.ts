import { mkdir, mkdtemp, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { testDatabase } from '../../../../test/services/servers/postgres.ts';
import { openCommandPostgres } from '../../../entry/command-postgres.ts';
import { checkSchemaVersion } from '../../../entry/schema-check.ts';
import { parseConfig } from '../../config.ts';
import { copiesFolder } from './copies.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
let config: ReturnType<typeof parseConfig>;
beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());
beforeEach(async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-copies-'));
  config = parseConfig({ LASTRO_HOME: home, DATABASE_URL: database.url });
  return () => rm(home, { recursive: true });
});

const addCopy = async (name, ageInDays) => {
  const folder = join(copiesFolder(config.LASTRO_HOME), name);
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'rows'), '');
  const madeAt = new Date(Date.now() - ageInDays * 86_400_000);
  await utimes(folder, madeAt, madeAt);
};

const left = () => readdir(copiesFolder(config.LASTRO_HOME));
const open = (options = {}) => openCommandPostgres(config, new PassThrough(), undefined, options);

it('a command deletes the copies that have left the recovery window, and nothing else', async () => {
  await addCopy('postgres-0.2.0', 7.1);
  await addCopy('postgres-0.3.0.partial', 30);
  await addCopy('postgres-0.4.0.expired', 0);
  await addCopy('postgres-0.11.0', 6.9);
  await addCopy('notes', 30);

  await (await open({ onlyReads: true })).close();
  expect(await left()).toHaveLength(5);
  expect(await checkSchemaVersion(config)).toMatchObject({ status: 'warn' });

  await (await open()).close();
  expect(await left()).toEqual(['notes', 'postgres-0.11.0']);
  expect(await checkSchemaVersion(config)).toMatchObject({
    status: 'ok',
    found: expect.stringMatching(/postgres-0.11.0 is kept until/),
  });
});

it('a running service deletes a copy when it expires', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const service = await open({ isService: true });
  await addCopy('postgres-0.11.0', 7.1);

  vi.advanceTimersByTime(3_600_000);
  await service.close();

  await expect.poll(left).toEqual([]);
});
