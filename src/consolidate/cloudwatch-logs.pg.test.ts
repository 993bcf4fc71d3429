// @module-tag slow
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { listQuarantine } from '../../test/consolidate/quarantine.ts';
import { firehoseKey, firehoseObject, logRecord } from '../../test/files/aws-files.ts';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  eventsTable,
} from '../../test/services/builders/consolidate.ts';
import { type ConsolidateDeps, consolidate } from './consolidate.ts';
import { replayQuarantine } from './replay.ts';
import { showQuarantined } from './writing/quarantine.ts';

let fixture: ConsolidateFixture;
eachTestConsolidates((made) => {
  ({ fixture } = made);
});

const run = async (deps: Partial<ConsolidateDeps> = {}) =>
  consolidate(
    { ...fixture.deps, ...deps },
    { source: await fixture.source(), table: eventsTable, format: 'cloudwatch-logs' },
  );
const documents = async (): Promise<string[]> =>
  (await fixture.rows()).map((row) => String(row.document)).sort();
const ids = async (): Promise<string> => (await documents()).map((text) => JSON.parse(text).id).join('');

it.each([
  ['in memory', {}],
  ['in blocks from disk', { maxFileBytes: 100, maxDocumentBytes: 500 }],
])('each way in which Firehose packs records gives the same documents, read %s', async (_, read) => {
  const json = '{"valor": 12345678901234567.890,\n"nome":"João"}';
  const texts = ['START {"messageType":1}{\n', '{"a":1,"a":2}', '{"a":1},"id":{}', '[1]'];
  const control = logRecord({ '': 'Checking health' }, 'CONTROL_MESSAGE');
  const records = [control, ...[`${json}\n`, ...texts].map((message, id) => logRecord({ [id]: message }))];
  const packed = firehoseObject(...records);
  const objects = [packed, gzipSync(packed), records.join(''), gzipSync(`${records.join('\n')}\n`)];
  const delimited = Buffer.concat(records.flatMap((record) => [gzipSync(record), Buffer.from('\n')]));
  objects.push(delimited, delimited.subarray(0, -1), gzipSync(delimited, { level: 0 }));
  for (const [at, object] of objects.entries()) await fixture.put(firehoseKey(at), object);
  await fixture.put(firehoseKey(9), firehoseObject(control));
  await fixture.put(`processing-failed/${firehoseKey(9)}`, '{"rawData":"e30="}');

  const { limits } = fixture.deps;
  const { summary, notices } = await run({ limits: { ...limits, read: { ...limits.read, ...read } } });

  const fields =
    '"timestamp":1709294400123,"owner":"111122223333","logGroup":"/ecs/credito","logStream":"api/1"';
  const messages = [json, ...texts.map((text) => JSON.stringify(text))];
  expect(await documents()).toEqual(
    messages.flatMap((message, id) => objects.map(() => `{"id":"${id}",${fields},"message":${message}}`)),
  );
  expect(summary).toMatchObject({ files: 8, quarantined: 0 });
  expect(notices.join()).toContain('Firehose could not process');
});

it('a truncated file gives its complete records, and a redelivery or a replay the rest', async () => {
  const object = (...names: string[]): Buffer =>
    firehoseObject(...names.map((id) => logRecord({ [id]: 'ok' })));
  await fixture.put(firehoseKey(1), object('a', 'b').subarray(0, -30));
  await fixture.put(firehoseKey(2), object('c', 'x').subarray(0, object('c').length + 5));
  await fixture.put(firehoseKey(3), Buffer.concat([object('d').subarray(0, -8), Buffer.alloc(8, 1)]));
  await fixture.put(firehoseKey(4), `{"level":"INFO"}\nplain text${logRecord({ e: 'ok' })}`);

  await run();

  expect(await ids()).toBe('ace');
  const quarantined = await fixture.rows(`${eventsTable}_quarantine`);
  const starts = quarantined.map(
    ({ reason, raw }) => `${reason} ${Buffer.from(raw as Uint8Array).subarray(0, 5)}`,
  );
  expect(starts.sort()).toEqual([
    'bad_gzip ',
    'malformed plain',
    'not_log_record {"lev',
    'truncated ',
    'truncated {"mes',
  ]);
  expect((await replayQuarantine(fixture.deps, { table: eventsTable, filter: {} })).stillBad).toHaveLength(5);

  await fixture.put(firehoseKey(1), object('a', 'b'), 1);
  expect((await fixture.run()).summary).toMatchObject({ rows: 1, duplicates: 1, skipped: 3 });
  await replayQuarantine(fixture.deps, {
    table: eventsTable,
    filter: { reason: 'bad_gzip' },
    replacement: object('d'),
  });
  expect(await ids()).toBe('abcde');
});

it('a quoted timestamp is read as a number, and the quarantine names a field that is wrong', async () => {
  const event = { id: 'a', timestamp: '1709294400123', message: 'ok' };
  const faults = [{ timestamp: '' }, { id: 1 }, { message: null }];
  const lists = [[event], ...faults.map((fault) => [event, { ...event, ...fault }]), null];
  const records = lists.map((logEvents) => JSON.stringify({ messageType: 'DATA_MESSAGE', logEvents }));
  await fixture.put(firehoseKey(1), firehoseObject(...records, '{}'));

  await run();

  expect(await documents()).toEqual(['{"id":"a","timestamp":1709294400123,"message":"ok"}']);
  const entries = await listQuarantine(fixture.deps, eventsTable);
  const shown = await Promise.all(entries.map(({ id }) => showQuarantined(fixture.deps, eventsTable, id)));
  expect(shown.map((entry) => entry?.detail)).toEqual([
    'logEvents[1].timestamp must be a number of milliseconds',
    'logEvents[1].id must be a string',
    'logEvents[1].message must be a string',
    'logEvents must be an array',
    'messageType must be DATA_MESSAGE or CONTROL_MESSAGE',
  ]);
});

it('without --format, notices name it, and a table that has plain documents refuses it', async () => {
  const record = logRecord({ a: 'ok' });
  await fixture.put(firehoseKey(1), firehoseObject(record));
  await fixture.put(`${firehoseKey(2)}.json.gz`, firehoseObject(record));
  const reported: string[] = [];

  const { notices } = await fixture.run({ report: { notice: ({ message }) => void reported.push(message) } });

  expect(await documents()).toEqual([record]);
  expect(notices.join()).toMatch(/some files were ignored.*--format cloudwatch-logs/);
  expect(reported.join()).toMatch(/1 file was read as plain JSON.*--format cloudwatch-logs/);
  await expect(run()).rejects.toThrow('has files that were read without --format');
});
