// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { compactTable } from '../../lake/lake.ts';
import { freeBytes } from '../../platform/io/free-bytes.ts';
import { definePipeline } from '../define.ts';
import type { CustomSource } from '../definition/declaration.ts';
import { withSession } from '../session.ts';

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

it.each([
  ['stay with a source that may use them again', 'guardadas', false],
  ['are freed by a source that releases them', 'liberadas', true],
])('large bodies %s, and are read whole from bronze, also once compacted', async (_, name, isReleased) => {
  const notes = Array.from({ length: 12 }, (_, id) => `nota ${id} é longa\n`.repeat(50_000));
  const bodies = notes.map((nota, id) => Buffer.from(JSON.stringify([{ id, nota }])));
  const read: CustomSource['read'] = async ({ next }) => {
    const page = Number(next);
    const body = bodies[page] as Buffer;
    const release = isReleased ? () => freeBytes(body) : undefined;
    return { body, release, address: 'test', next: bodies[page + 1] ? `${page + 1}` : null };
  };

  const withColumn = (column: string) =>
    definePipeline({
      name,
      about: 'long notes',
      source: { kind: 'custom', name, read },
      windows: [{ every: 'day', from: '2024-01-09' }],
      silver: { columns: { id: { type: 'int' }, [column]: { type: 'string', from: 'nota' } }, key: ['id'] },
    });
  const stored = async (column: string): Promise<boolean[]> =>
    (await fixture.rows(`silver.${name}`, `id, ${column}`)).map((row, id) => row[column] === notes[id]);

  await fixture.run(withColumn('nota'));
  expect(await stored('nota')).toEqual(notes.map(() => true));
  expect(bodies.map(({ length }) => length === 0)).toEqual(bodies.map(() => isReleased));

  const compacted = await withSession(fixture.deps, (session) =>
    compactTable({ ...fixture.deps, session }, `bronze.${name}`),
  );
  expect(compacted.committed).not.toBeNull();

  await fixture.run(withColumn('texto'));
  expect(await stored('texto')).toEqual(notes.map(() => true));
});
