// @module-tag slow
import { afterAll, expect, it } from 'vitest';
import { openLakeProject } from '../../test/services/builders/lake-project.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { declaredConsolidations } from './declared.ts';
import { consolidationEffects } from './edit-effects.ts';
import { consolidationWarnings } from './warnings.ts';

const { pool, drop } = await testDatabase();
const project = await openLakeProject(
  {
    'files/inbox/a.jsonl': '{"id":1}\n{"id":"two"}\n',
    'files/inbox/b.jsonl': '{"id":3}\n',
    'files/moved/a.jsonl': '{"id":1}\n{"id":"two"}\n',
    'files/moved/b.jsonl': '{"id":3}\n{"id":4}\n',
    'files/other/c.jsonl': '{"id":5}\n',
    'files/id.json': '{"properties":{"id":{"type":"integer"}}}',
  },
  { pool },
);
afterAll(() => project[Symbol.asyncDispose]().then(drop));

/** Declares a table with these fields, and runs its entry. Returns the output. */
const run = async (table: string, fields: string): Promise<string> => {
  await project.write({ 'consolidations.yml': `${table}: { cron: "0 3 * * *", ${fields} }` });
  const { stdout, stderr } = await project.lastro('consolidate', '--table', table);
  return stdout + stderr;
};

const idsOf = async (table: string): Promise<string> => {
  const query = `SELECT string_agg(document ->> 'id', ' ' ORDER BY document ->> 'id') AS ids FROM ${table}`;
  return JSON.parse((await project.lastro('sql', '--json', query)).stdout)[0].ids;
};

it('the files of a moved source are recognised, and only the new lines of one that grew are loaded', async () => {
  await run('e.moved', 'source: files/inbox');

  expect(await run('e.moved', 'source: files/moved')).toMatch(
    /1 file was recognised.*The earlier events stay$/m,
  );
  expect(await idsOf('e.moved')).toBe('1 3 4 two');

  await project.write({ 'files/moved/a.jsonl': '{"id":1}\n{"id":"two"}\n{"id":6}\n' });
  expect(await run('e.moved', 'source: files/moved')).not.toContain('recognised');
  expect(await idsOf('e.moved')).toBe('1 3 4 6 two');
});

it('a different file with the same name in the new source loses no event', async () => {
  await project.write({
    'files/jan/vendas.jsonl': '{"id":1}\n{"id":2}\n',
    'files/feb/vendas.jsonl': '{"id":1}\n{"id":3}\n',
  });
  await run('e.month', 'source: files/jan');
  expect(await run('e.month', 'source: files/feb')).not.toContain('overwritten');
  expect(await idsOf('e.month')).toBe('1 1 2 3');

  await project.write({ 'files/feb/vendas.jsonl': '{"id":1}\n{"id":3}\n{"id":2}\n' });
  await run('e.month', 'source: files/feb');
  expect(await idsOf('e.month')).toBe('1 1 2 2 3');
});

it('for another folder, the notice has the command that removes the earlier events', async () => {
  await run('e.other', 'source: files/inbox');
  const [, where = ''] =
    /lastro table delete e.other --where "(.*)"/.exec(await run('e.other', 'source: files/other')) ?? [];
  await project.lastro('table', 'delete', 'e.other', '--where', where);

  expect(await idsOf('e.other')).toBe('5');
});

it('the files of a moved folder are also recognised if a command names it', async () => {
  await run('e.named', 'source: files/inbox');
  await project.write({ 'files/copy/b.jsonl': '{"id":3}\n' });
  await project.lastro('consolidate', `${project.config}/files/copy`, '--table', 'e.named');

  expect(await idsOf('e.named')).toBe('1 3 two');
});

it('a schema that is added or removed is reported once, and a plain replay takes the rejected events', async () => {
  await run('e.added', 'source: files/inbox');
  expect(await run('e.added', 'source: files/inbox, schema: files/id.json')).toContain(
    'applies only to new events',
  );
  expect(await run('e.added', 'source: files/inbox, schema: files/id.json')).not.toContain('schema');

  await run('e.removed', 'source: files/inbox, schema: files/id.json');
  expect(await run('e.removed', 'source: files/inbox')).toContain(
    'lastro quarantine replay --table e.removed',
  );
  await project.lastro('quarantine', 'replay', '--table', 'e.removed');
  expect(await idsOf('e.removed')).toBe('1 3 two');
});

it('a plain replay keeps the events that --schema rejected, if the entry never had a schema', async () => {
  await project.write({ 'consolidations.yml': 'e.flag: { cron: "0 3 * * *", source: files/inbox }' });
  const schema = `${project.config}/files/id.json`;
  await project.lastro(
    'consolidate',
    `${project.config}/files/inbox`,
    '--table',
    'e.flag',
    '--schema',
    schema,
  );

  const { stdout } = await project.lastro('quarantine', 'replay', '--table', 'e.flag');
  expect(stdout).toContain('1 remain in quarantine');
  expect(await idsOf('e.flag')).toBe('1 3');
});

it('a declared partitioning is applied and removed, and one that a command set stays', async () => {
  const partitioning = async () =>
    /^partition.*/im.exec((await project.lastro('table', 'e.parts')).stdout)?.[0];
  await run('e.parts', 'source: files/inbox');
  const byDefault = await partitioning();

  expect(await run('e.parts', 'source: files/other, partition: topic')).toContain('now partitioned by topic');
  expect(await partitioning()).toContain('topic');
  await run('e.parts', 'source: files/other');
  expect(await partitioning()).toBe(byDefault);

  await project.lastro('consolidate', '--table', 'e.parts', '--partition', 'month(ingested_at)');
  await run('e.parts', 'source: files/other');
  expect(await partitioning()).toContain('month');
  expect(await idsOf('e.parts')).toBe('1 3 5 two');
});

it('a table with Hive manifests keeps its partitioning, which readers have in their DDL', async () => {
  await run('e.hive', 'source: files/inbox');
  const statements = async () =>
    /PARTITIONED BY .*/.exec((await project.lastro('table', 'hive', 'e.hive')).stdout)?.[0];
  expect(await statements()).toContain('ingested_at_day');

  expect(await run('e.hive', 'source: files/other, partition: topic')).toContain('table hive e.hive --off');
  expect(await statements()).toContain('ingested_at_day');

  await project.lastro('table', 'hive', 'e.hive', '--off');
  expect(await run('e.hive', 'source: files/other, partition: topic')).toContain('now partitioned by topic');
});

it('the fields that affect only later runs leave the loaded events alone', async () => {
  await run('e.later', 'source: files/inbox');
  const limits = Object.entries(consolidationEffects).filter(
    ([field, effect]) => effect === 'later-runs' && !['cron', 'schema'].includes(field),
  );

  expect(
    await run('e.later', `source: files/inbox, ${limits.map(([field]) => `${field}: 9000`).join(', ')}`),
  ).toContain('0 documents');
  expect(await idsOf('e.later')).toBe('1 3 two');
});

it('options and schema files without effect get warnings', async () => {
  await project.write({ 'files/schemas/pix.schema.json': '{}', 'files/schemas/ted.json': '{}' });
  await run('e.unused', 'source: files/inbox, waitMinutes: 5, schema: files/schemas');
  const file = `${project.config}/consolidations.yml`;
  const warnings = await consolidationWarnings(declaredConsolidations({ LASTRO_CONSOLIDATIONS: file }), {
    file,
    db: pool,
  });

  expect(warnings.map(({ notice }) => notice.message)).toEqual([
    expect.stringContaining('without waitMb'),
    expect.stringContaining('did you mean ted.schema.json?'),
    expect.stringContaining('have no topic in their names'),
  ]);
});
