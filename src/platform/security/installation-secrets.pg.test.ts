import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { parseConfig } from '../config.ts';
import { acceptSecret, installationKeys, installationSecret, newSecrets } from './installation-secrets.ts';

let database: TestDatabase;
let folder: string;

beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());
beforeEach(async () => {
  await database.pool.query('TRUNCATE segredos_instalacao');
  folder = await mkdtemp(join(tmpdir(), 'lastro-secrets-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const machine = (home: string, env: Record<string, string> = {}) =>
  parseConfig({ LASTRO_HOME: join(folder, home), ...env });
const secretOf = (config: ReturnType<typeof machine>) =>
  installationSecret(config, database.pool, 'WEBHOOK_SECRET');
const keysOf = (config: ReturnType<typeof machine>) => installationKeys(config, database.pool);
const another = 'does not match the value registered for this installation';

describe('the secrets of an installation', () => {
  it('generates secrets once, and rejects different secrets from a machine with another LASTRO_HOME', async () => {
    const made = await secretOf(machine('one'));
    expect(await secretOf(machine('one'))).toBe(made);
    const others = machine('two', await newSecrets());
    await expect(secretOf(others)).rejects.toThrow(`WEBHOOK_SECRET ${another}`);
    expect(await secretOf(machine('two', { WEBHOOK_SECRET: made }))).toBe(made);
    await keysOf(machine('one'));
    await expect(keysOf(others)).rejects.toThrow(`CERTIFICATE_KEYS ${another}`);
  });

  it("accepts only one machine's secret when several start at once", async () => {
    const begun = await Promise.allSettled(['one', 'two', 'three'].map((home) => secretOf(machine(home))));
    expect(begun.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
  });

  it('takes secrets from the settings and never generates them if DATABASE_URL is set', async () => {
    const DATABASE_URL = database.url;
    const bare = machine('one', { DATABASE_URL });
    await expect(secretOf(bare)).rejects.toThrow('generate the secrets with `lastro secrets new`');
    await expect(keysOf(bare)).rejects.toThrow('generate them with `lastro secrets new`');
    expect(await readdir(folder)).toEqual([]);
    const given = await newSecrets();
    const { kid } = await keysOf(machine('one', { DATABASE_URL, ...given }));
    expect((await keysOf(machine('two', { DATABASE_URL, ...given }))).kid).toBe(kid);
    expect(await secretOf(machine('two', { DATABASE_URL, ...given }))).toBe(given.WEBHOOK_SECRET);
    expect(await readdir(folder)).toEqual([]);
  });

  it('refuses a changed secret until an operator accepts it, and from then on refuses the old secret', async () => {
    const old = machine('one');
    await secretOf(old);
    const { WEBHOOK_SECRET } = await newSecrets();
    const changed = machine('one', { WEBHOOK_SECRET });
    await expect(secretOf(changed)).rejects.toThrow('lastro secrets accept WEBHOOK_SECRET');
    await acceptSecret(changed, database.pool, 'WEBHOOK_SECRET', 'plantão');
    expect(await secretOf(changed)).toBe(WEBHOOK_SECRET);
    await expect(secretOf(old)).rejects.toThrow(another);
  });
});

describe.each([
  ['CERTIFICATE_KEYS', 'signing-keys.json'],
  ['WEBHOOK_SECRET', 'webhook-secret'],
  ['PERSON_ID_KEY', 'person-id-key'],
  ['LINK_SECRET', 'link-secret'],
] as const)(
  'an installation does not silently regenerate the secret %s if its file is lost or empty',
  (name, file) => {
    const path = (): string => join(folder, 'one', file);
    const start = async (): Promise<string> =>
      name === 'CERTIFICATE_KEYS'
        ? (await keysOf(machine('one'))).kid
        : installationSecret(machine('one'), database.pool, name);

    it('a lost secret file is not regenerated, and the secret loads again once the file is restored', async () => {
      const first = await start();
      const backup = await readFile(path());
      await rm(path());
      await expect(start()).rejects.toThrow(
        new RegExp(`${file} is missing.*Restore.*secrets accept ${name}`),
      );
      expect(await readdir(join(folder, 'one'))).toEqual([]);
      await writeFile(path(), backup);
      expect(await start()).toBe(first);
    });

    it('replaces a lost secret file on request', async () => {
      const first = await start();
      await rm(path());
      await acceptSecret(machine('one'), database.pool, name, 'plantão');
      expect(await start()).not.toBe(first);
    });

    it('rejects an empty secret file', async () => {
      await start();
      await writeFile(path(), '');
      await expect(start()).rejects.toThrow(/restore/i);
      await expect(acceptSecret(machine('one'), database.pool, name, 'plantão')).rejects.toThrow(/restore/i);
    });
  },
);

describe('signing key rotation', () => {
  it('after a key rotation, loading the signing keys fails if the configured set lacks the old key or the new one', async () => {
    const given = await newSecrets();
    const before = machine('two', given);
    await keysOf(before);
    const { keys } = JSON.parse(given.CERTIFICATE_KEYS) as { keys: object[] };
    const next = JSON.parse((await newSecrets()).CERTIFICATE_KEYS) as { keys: object[] };
    const withKeys = (...all: object[]) =>
      machine('two', { CERTIFICATE_KEYS: JSON.stringify({ keys: all }) });
    // Distribute the new key first and sign with it later, so that no process ever sees an unknown key.
    const announced = withKeys(...keys, ...next.keys);
    await keysOf(announced);
    await keysOf(before);
    await keysOf(withKeys(...next.keys, ...keys));
    await keysOf(announced);
    await expect(keysOf(before)).rejects.toThrow(another);
    await expect(keysOf(withKeys(...next.keys))).rejects.toThrow(another);
  });
});
