import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { expect, it } from 'vitest';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  eventsTable as table,
} from '../../test/services/builders/consolidate.ts';
import { type S3StandIn, startPlainS3 } from '../../test/services/servers/s3.ts';
import type { Notice } from '../shared/notice.ts';
import { consolidate } from './consolidate.ts';
import { openSource } from './listing/source.ts';

let fixture: ConsolidateFixture;

eachTestConsolidates((made) => {
  ({ fixture } = made);
});

const run = async ({ endpoint, region, credentials }: S3StandIn, place: string, notices: string[] = []) => {
  const source = await openSource(place, { endpoint, region, credentials, connections: 8 });
  const report = { notice: ({ message }: Notice) => notices.push(message) };
  return (await consolidate({ ...fixture.deps, report }, { source, table })).summary;
};

const put = async (
  { endpoint, region, credentials }: S3StandIn,
  objects: Record<string, string>,
): Promise<void> => {
  const client = new S3Client({ endpoint, region, credentials, forcePathStyle: true });
  for (const [Key, Body] of Object.entries(objects)) {
    await client.send(new PutObjectCommand({ Bucket: 'kconnect', Key, Body }));
  }
  client.destroy();
};

it('ingests S3 objects once across pages and retries, and defers objects deleted or overwritten after listing', async () => {
  let isFirst = true;
  const s3 = await startPlainS3({
    pageSize: 7,
    fault: ({ method, key, count }) => {
      if (method !== 'GET' || !key.endsWith('.json')) return undefined;
      // The listing is complete by the time the first object is requested.
      if (isFirst) s3.objects.set('kconnect/raw/changes.json', Buffer.from('{"n":"new"}'));
      if (isFirst && key.endsWith('gone.json')) return 404;
      return count % 9 === 0 ? 'reset' : undefined;
    },
  });
  const ofTopic = Array.from({ length: 12 }, (_, n) => [
    `raw/topics/t/partition=${n % 3}/t+${n % 3}+${String(Math.floor(n / 3)).padStart(10, '0')}.json`,
    `{"n":${n},"text":"é"}`,
  ]);
  await put(s3, {
    ...Object.fromEntries(ofTopic),
    'raw/_SUCCESS': '',
    'raw/bad.json': '{',
    'raw/gone.json': '{"n":"gone"}',
    'raw/changes.json': '{"n":"old"}',
    'elsewhere/x.json': '{}',
  });
  const notices: string[] = [];
  expect(await run(s3, 's3://kconnect/raw/', notices)).toMatchObject({
    files: 15,
    documents: 13,
    rows: 12,
    quarantined: 1,
    gaps: 0,
  });
  expect(notices.join()).toContain(
    'gone.json was deferred to the next run: it was deleted after it was listed',
  );
  expect(notices.join()).toMatch(
    /changes\.json" in s3:\/\/kconnect\/raw\/? was written again since it was listed/,
  );
  isFirst = false;
  await put(s3, { 'raw/topics/t/partition=0/t+0+0000000000.json': '{"n":"other"}' });
  // Listing from a shorter S3 prefix gives the objects the same names, so those already ingested are skipped.
  expect(await run(s3, 's3://kconnect')).toMatchObject({ files: 16, skipped: 12, rows: 4 });
  const found = (await fixture.rows()).map(({ document }) => document);
  expect(found).toHaveLength(16);
  expect(found).toEqual(expect.arrayContaining(['{"n":"gone"}', '{"n":"new"}', '{"n":"other"}', '{}']));
  await s3.close();
});
