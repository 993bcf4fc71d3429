import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { startFauxqsS3, startPlainS3 } from '../../../test/services/servers/s3.ts';
import { parseConfig } from '../../platform/config.ts';
import { openBackupStore } from '../../recovery/recovery.ts';
import { adviceFor } from '../outside-failures.ts';
import { backupStoreChecks } from './backup-store-checks.ts';

let home: string;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-backup-check-'));
});
beforeEach(() => {
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'of-the-object-store');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'of-the-object-store');
  return () => void vi.unstubAllEnvs();
});
afterAll(() => rm(home, { recursive: true, force: true }));

const configOf = (BACKUP_STORE: string) => parseConfig({ LASTRO_HOME: home, BACKUP_STORE });
const check = (url: string) => backupStoreChecks(configOf(url))['backup store']?.();

it("a missing bucket fails the check with the store's error, and other commands get advice for it", async () => {
  const s3 = await startFauxqsS3([]);
  onTestFinished(s3.close);
  const url = `s3://no-such-bucket/desk?endpoint=${s3.endpoint}`;
  expect(await check(url)).toMatchObject({ status: 'fail', found: expect.stringContaining('NoSuchBucket') });

  const { store, close } = await openBackupStore(configOf(url));
  onTestFinished(close);
  expect(await store.put('key', 'text').catch(adviceFor)).toContain('store-fails.md');
  expect(await store.get('key').catch(adviceFor)).toContain('store-fails.md');
});

it('the backups can be on a second S3 server with its own credentials', async () => {
  const { endpoint, credentials, region, close } = await startPlainS3();
  onTestFinished(close);
  const profile = `[backups]\naws_access_key_id=${credentials.accessKeyId}\naws_secret_access_key=${credentials.secretAccessKey}\n`;
  await writeFile(join(home, 'credentials'), profile);
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(home, 'credentials'));
  const url = `s3://backups/desk?endpoint=${endpoint}&region=${region}`;

  expect(await check(url)).toMatchObject({ status: 'fail', found: expect.stringContaining('403') });
  expect(await check(`${url}&profile=backups`)).toMatchObject({
    found: 's3://backups/desk: no backup of this database',
  });
});

it('a folder that is not mounted fails the check, and is not created', async () => {
  expect(await check(`file://${home}/unmounted`)).toMatchObject({ status: 'fail' });
  expect(existsSync(join(home, 'unmounted'))).toBe(false);
});

it('a missing file gets advice, but a bug does not', async () => {
  expect(await readFile(join(home, 'missing')).catch(adviceFor)).toContain('path exists');
  expect(await adviceFor(new TypeError('x is not a function'))).toBeUndefined();
});

it.each([
  ['fail', 'Suspended', undefined],
  ['warn', 'Enabled', undefined],
  ['warn', 'Enabled', 'other/'],
  ['ok', 'Enabled', 'desk/'],
])(
  'the check of a bucket is %s if its versioning is %s and it replicates %s',
  async (status, versioning, prefix) => {
    await using server = createServer(({ url = '' }, response) => {
      const rule = `<Rule><Status>Enabled</Status><Filter><Prefix>${prefix}</Prefix></Filter></Rule>`;
      if (url.includes('versioning'))
        response.end(`<VersioningConfiguration><Status>${versioning}</Status></VersioningConfiguration>`);
      else if (prefix) response.end(`<ReplicationConfiguration>${rule}</ReplicationConfiguration>`);
      else response.writeHead(404).end('<Error><Code>ReplicationConfigurationNotFoundError</Code></Error>');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const AWS_ENDPOINT_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const config = parseConfig({ LASTRO_HOME: home, OBJECT_STORE: 's3://lake/desk', AWS_ENDPOINT_URL });

    expect(await backupStoreChecks(config)['bucket']?.()).toMatchObject({
      status,
      found: expect.stringContaining('versioning'),
    });
  },
);
