import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ListedFolder, openListedFolder } from './listing/listing.ts';
import { enumerate, type IngestedObjects, openPlanner, type PlanOptions } from './plan.ts';

const options: PlanOptions = {
  split: { topic: false, kafkaPartition: false },
  batchBytes: 100,
  batchFiles: 1_000,
};

const folder = (path: string, files: Record<string, number>): ListedFolder => {
  const listed = openListedFolder(path);
  for (const [name, size] of Object.entries(files))
    listed.add({ name, size, modified: 1_000, etag: `v-${name}` });
  return listed.folder();
};

const none: ReadonlyMap<string, IngestedObjects> = new Map();

const planConsolidation = (listing: ListedFolder[], taken: typeof none, given: PlanOptions) => {
  const planner = openPlanner(given);
  for (const each of listing) planner.add(each, taken.get(each.path));
  const plan = planner.plan();
  return {
    ...plan,
    batches: plan.batches.map((batch) => ({
      ...batch,
      files: [...enumerate(batch.files)].map(([, file]) => file),
    })),
  };
};

describe('plan', () => {
  it('splits batches by bytes and file count, ordered by topic, partition and offset', () => {
    const listing = [
      folder('b/', { 't+1+0000000000.json': 60, 't+0+0000000010.json': 60 }),
      folder('a/', { 't+0+0000000002.json': 30, 'x.txt': 1, 'free.json': 10, 'huge.json': 500 }),
    ];
    const plan = planConsolidation(listing, none, options);
    expect(plan.batches.map(({ files }) => files.map(({ name }) => name))).toEqual([
      ['free.json'],
      ['huge.json'],
      ['t+0+0000000002.json', 't+0+0000000010.json'],
      ['t+1+0000000000.json'],
    ]);
    expect(plan).toMatchObject({ files: 5, bytes: 660, ignored: 1, skipped: 0 });
    expect(plan.places).toHaveLength(2);
    expect(planConsolidation(listing, none, { ...options, batchFiles: 1 }).batches).toHaveLength(5);
  });

  it('does not mix topics or Kafka partitions in a batch if the table is partitioned by them', () => {
    const listing = [
      folder('', {
        'a+0+0000000000.json': 1,
        'b+0+0000000000.json': 1,
        'b+1+0000000000.json': 1,
        'c.json': 1,
      }),
    ];
    const split = { topic: true, kafkaPartition: true };
    expect(planConsolidation(listing, none, { ...options, split }).batches.map(({ group }) => group)).toEqual(
      [
        { topic: null, kafkaPartition: null },
        { topic: 'a', kafkaPartition: 0 },
        { topic: 'b', kafkaPartition: 0 },
        { topic: 'b', kafkaPartition: 1 },
      ],
    );
  });

  it('skips a file whose version was already ingested, and queues a changed file together with the hashes of its previously ingested content', () => {
    const listing = [folder('f/', { 'a.json': 1, 'b.json': 1 })];
    const taken = new Map([
      [
        'f/',
        new Map([
          ['a.json', { versions: ['v-a.json'], hashes: ['h'] }],
          ['b.json', { versions: ['older'], hashes: ['h2'] }],
        ]),
      ],
    ]);
    const plan = planConsolidation(listing, taken, options);
    expect(plan).toMatchObject({ skipped: 1, files: 1 });
    expect(plan.batches[0]?.files[0]).toMatchObject({ name: 'b.json', knownHashes: ['h2'] });
  });

  it('defers input files to a later run while they are recent and their total size is small', () => {
    const listing = [folder('', { 'a.json': 40 })];
    const wait = { bytes: 50, forMs: 500, now: new Date(1_200) };
    expect(planConsolidation(listing, none, { ...options, wait })).toMatchObject({ deferred: 1, files: 0 });
    const later = { ...wait, now: new Date(1_500) };
    expect(planConsolidation(listing, none, { ...options, wait: later })).toMatchObject({
      deferred: 0,
      files: 1,
    });
    expect(planConsolidation(listing, none, { ...options, wait: { ...wait, bytes: 40 } }).files).toBe(1);
  });

  it('stops deferring input files once the oldest has waited long enough, although new files keep arriving', () => {
    const listed = openListedFolder('');
    listed.add({ name: 'old.json', size: 1, modified: 1_000, etag: 'v1' });
    listed.add({ name: 'new.json', size: 1, modified: 1_499, etag: 'v1' });
    const wait = { bytes: 50, forMs: 500, now: new Date(1_500) };
    expect(planConsolidation([listed.folder()], none, { ...options, wait }).files).toBe(2);
  });

  it('plans each file exactly once for any batch limits', () => {
    const sizes = fc.array(fc.nat(150), { maxLength: 60 });
    fc.assert(
      fc.property(
        sizes,
        fc.integer({ min: 1, max: 9 }),
        fc.integer({ min: 1, max: 200 }),
        (list, batchFiles, batchBytes) => {
          const files = Object.fromEntries(list.map((size, index) => [`f${index}.json`, size]));
          const plan = planConsolidation([folder('', files)], none, { ...options, batchFiles, batchBytes });
          const names = plan.batches.flatMap((batch) => batch.files.map(({ name }) => name));
          expect(names.toSorted()).toEqual(Object.keys(files).toSorted());
          for (const batch of plan.batches) {
            expect(batch.files.length).toBeLessThanOrEqual(batchFiles);
            if (batch.files.length > 1) expect(batch.bytes).toBeLessThanOrEqual(batchBytes);
          }
        },
      ),
    );
  });
});
