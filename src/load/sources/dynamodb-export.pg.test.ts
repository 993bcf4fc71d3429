// @module-tag slow
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { dynamoDbExport, type Files, writeFiles } from '../../../test/files/aws-files.ts';
import { type Loading, startLoading, typesOf } from '../../../test/files/loading.ts';
import { type S3StandIn, startFauxqsS3 } from '../../../test/services/servers/s3.ts';
import { openStore } from '../../platform/store/open-store.ts';

let t: Loading;
let s3: S3StandIn;
beforeAll(async () => {
  s3 = await startFauxqsS3(['inbox']);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'test');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test');
  t = await startLoading({ AWS_ENDPOINT_URL: s3.endpoint });
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await t.close();
  await s3.close();
});

const load = async (files: Files, table: string, ...flags: string[]) =>
  t.load(await writeFiles(join(t.folder, randomUUID()), files), table, '--format', 'dynamodb', ...flags);

const item = (id: string): object => ({ id: { S: id } });
const small = dynamoDbExport([[item('a'), item('b')], [item('c')]]);

it("an export in S3 gives a column for each attribute, from the manifest's files only, and loads once", async () => {
  const first = {
    id: { S: '007' },
    rate: { N: '0.12345678901234567890123' },
    ok: { BOOL: true },
    at: { S: '2024-03-01' },
  };
  const second = {
    id: { S: '8' },
    rate: { N: '1E+3' },
    ok: { NULL: true },
    serial: { N: '9'.repeat(38) },
    tiny: { N: '1E-130' },
    tags: { SS: ['b', 'a'] },
    bytes: { B: 'AQI=' },
    nested: { M: { S: { L: [{ N: '9007199254740993.10' }, { NS: ['2', '1'] }] }, A: { S: '' } } },
  };
  const files = {
    ...dynamoDbExport([[first], [], [], [second]]),
    'data/part1.json.gz': '',
    'data/stray.json.gz': gzipSync('{"Item":{"id":{"S":"x"}}}'),
  };
  const url = 's3://inbox/copy/AWSDynamoDB/01-a';
  const { store, close } = await openStore(url, { s3: { region: 'us-east-1', endpoint: s3.endpoint } });
  for (const [path, content] of Object.entries(files)) await store.put(path, content);
  await close();

  expect(typesOf(await t.load(url, 'd.items', '--format', 'dynamodb'))).toEqual([
    'id string',
    'rate decimal(38,23)',
    'ok boolean',
    'at date',
    'serial decimal(38,0)',
    'tiny string',
    'tags string',
    'bytes string',
    'nested string',
  ]);
  expect((await t.load(`${url}/manifest-summary.json`, 'd.items', '--format', 'dynamodb')).rows).toBe(0);
  expect((await load(files, 'd.items')).rows).toBe(0);
  expect(await t.rows('SELECT COLUMNS(*)::VARCHAR FROM d.items ORDER BY id')).toEqual([
    ['007', first.rate.N, 'true', '2024-03-01', null, null, null, null, null],
    [
      '8',
      `1000.${'0'.repeat(23)}`,
      null,
      null,
      second.serial.N,
      '1E-130',
      '["a","b"]',
      'AQI=',
      '{"A":"","S":[9007199254740993.10,[1,2]]}',
    ],
  ]);
  await expect(t.load(`${url}x`, 'd.items', '--format', 'dynamodb')).rejects.toThrow('has not finished');
});

it('a later export widens a column without rounding, and an append stops until it is confirmed', async () => {
  const withScore = (N: string): Files => dynamoDbExport([[{ ...item('a'), score: { N } }]]);
  await load(withScore('1'), 'd.daily');

  await expect(load(withScore('0.30000000000000004'), 'd.daily')).rejects.toThrow('pass --replace');
  await load(withScore('0.30000000000000004'), 'd.daily', '--changed-files', 'delivery');
  expect(await t.rows('SELECT sum(score)::VARCHAR FROM d.daily')).toEqual([['1.30000000000000004']]);

  await load(withScore('9'.repeat(30)), 'd.daily', '--replace');
  expect(await t.rows('SELECT score::VARCHAR FROM d.daily')).toEqual([['9'.repeat(30)]]);
});

const without = (path: string): Files =>
  Object.fromEntries(Object.entries(small).filter(([each]) => each !== path));
const cut = (path: string): Files => ({ ...small, [path]: Buffer.from(small[path] ?? '').subarray(0, -9) });

it.each([
  ['the export has not finished', without('manifest-summary.json')],
  ['an incremental export', dynamoDbExport([], { exportType: 'INCREMENTAL_EXPORT' })],
  ['in ION format', dynamoDbExport([], { outputFormat: 'ION' })],
  ['manifest-files.json is damaged', cut('manifest-files.json')],
  ['lists 1 item, but manifest-summary.json states 2', dynamoDbExport([[item('a')]], { itemCount: 2 })],
  ['data/part1.json.gz is missing', without('data/part1.json.gz')],
  ['part1.json.gz: the gzip file is damaged', cut('data/part1.json.gz')],
  ['it has 1 item, but the manifest states 2', { ...small, 'data/part0.json.gz': gzipSync('{"Item":{}}') }],
])('a load fails with "%s"', async (error, files) => {
  await expect(load(files, 'd.refused')).rejects.toThrow(error);
});

it('without --format, the files are plain JSON and a notice names the option', async () => {
  const folder = await writeFiles(join(t.folder, 'AWSDynamoDB/01-b'), small);

  const summary = await t.load(join(folder, 'data'), 'd.plain');

  expect(typesOf(summary)).toEqual(['item string']);
  expect(summary.notices.join()).toContain(`${folder} is a DynamoDB export`);
  expect((await t.load(folder, 'd.manifests')).notices.join()).toContain('--format dynamodb');
});

it('masks the keys and maps that contain CPFs', async () => {
  const cpf = { S: '52998224725' };
  const files = dynamoDbExport([[{ PK: { S: `CUSTOMER#${cpf.S}` }, cpf, guarantor: { M: { cpf } } }]]);

  const undeclared = await load(files, 'd.open', '--personal', 'cpf');
  const declared = await load(files, 'd.masked', '--personal', 'cpf,pk,guarantor');

  expect(undeclared.notices.join()).toContain('masked the personal data in pk, guarantor');
  expect(declared.notices.join()).not.toContain('masked');
});
