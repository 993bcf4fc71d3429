// @module-tag slow
import { rename } from 'node:fs/promises';
import { afterAll, expect, it } from 'vitest';
import { openLakeProject } from '../../test/services/builders/lake-project.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';

const { pool, drop } = await testDatabase();
const project = await openLakeProject(
  {
    'files/event.json': '{"type":"object","required":["n"],"properties":{"n":{"type":"integer"}}}',
    'files/domains/total.sql': `-- key: id\nSELECT 1 AS id, sum(CAST(payload ->> '$.n' AS INT))::INT AS total FROM events`,
  },
  { pool },
);
afterAll(() => project[Symbol.asyncDispose]().then(drop));

const schema = ['--schema', `${project.config}/files/event.json`];
const domains = ['--domains', `${project.config}/files/domains`];
const events = (...numbers: unknown[]): string => numbers.map((n) => `${JSON.stringify({ n })}\n`).join('');

const feedOf = (name: string) => {
  const table = `${name}.events`;
  const answerTo = async (query: string): Promise<unknown> =>
    Object.values(JSON.parse((await project.lastro('sql', '--json', query)).stdout)[0])[0];

  return {
    table,
    put: (file: string, content: string) => project.write({ [`files/${name}/${file}`]: content }),
    run: (...flags: string[]) =>
      project.lastro('consolidate', `${project.config}/files/${name}`, '--table', table, ...flags),
    numbers: () =>
      answerTo(`SELECT string_agg(document ->> 'n', ' ' ORDER BY document ->> 'n') FROM ${table}`),
    total: () => answerTo(`SELECT total FROM ${name}.total`),
  };
};

it('stops once for a changed file, and from then on a correction replaces the rows of its file', async () => {
  const { put, run, numbers, total, table } = feedOf('corrected');
  await put('a.jsonl', events(1, 2, 3));
  await put('b.jsonl', events(1));
  await run(...domains);

  await put('a.jsonl', events(1, 20, 3));
  await expect(run(...domains)).rejects.toThrow(/a.jsonl changed.*--changed-files correction/);
  expect(await numbers()).toBe('1 1 2 3');
  await run(...domains, '--changed-files', 'correction');
  expect([await numbers(), await total()]).toEqual(['1 1 20 3', 25]);

  await put('a.jsonl', events(1, 2, 3));
  await run(...domains);
  expect([await numbers(), await total()]).toEqual(['1 1 2 3', 7]);

  await put('a.jsonl', events(1));
  const [, where = ''] = /--where "(.*)"/.exec(await run().then(() => '', String)) ?? [];
  expect(await numbers()).toBe('1 1 2 3');
  await project.lastro('table', 'delete', table, '--where', where);
  await run(...domains);
  expect([await numbers(), await total()]).toEqual(['1 1', 2]);
});

it('counts the files that were already loaded, and mentions no zero count of files or gaps', async () => {
  const feed = feedOf('counts');
  await feed.put('a.json', events(1));
  expect((await feed.run()).stdout).not.toMatch(/already loaded|gaps/);

  await feed.put('b.json', events(2));
  expect((await feed.run()).stdout).toMatch(/^1 file already loaded$/m);
});

it('adds the new documents of a file that is a new delivery', async () => {
  const { put, run, numbers } = feedOf('delivered');
  await put('today.jsonl', events(1, 2));
  await run('--changed-files', 'delivery');
  await put('today.jsonl', events(30));
  await run();

  expect(await numbers()).toBe('1 2 30');
});

it('remembers the schema until --no-schema, and does not stop for a loaded event that it now rejects', async () => {
  const { put, run, numbers, table } = feedOf('checked');
  await put('a.jsonl', events(1, 'early'));
  await run();
  await put('a.jsonl', events(1, 'early', 2));
  await run(...schema);
  await put('b.jsonl', events(3, 'bad'));
  await run();
  await project.lastro('quarantine', 'replay', '--table', table);
  expect(await numbers()).toBe('1 2 3 early');

  await put('c.jsonl', events('free'));
  const [, path = ''] = schema;
  await rename(path, `${path}.moved`);
  await expect(run()).rejects.toThrow('--no-schema');
  await run('--no-schema');
  await run();
  await rename(`${path}.moved`, path);
  expect(await numbers()).toBe('1 2 3 early free');
});

it('gives domains the events that a schema accepted inside a string or an array, and checks no tombstone', async () => {
  const { put, run, total } = feedOf('wrapped');
  await put('t+0+0000000000.json', events(10));
  await run(...schema, ...domains);
  await put('t+0+0000000001.json', `${JSON.stringify('{"n":20}')}\n[{"n":12},{"n":18}]\nnull\n`);
  const { stdout, stderr } = await run(...domains);

  expect([stdout, await total()]).toEqual([expect.stringContaining('0 quarantined'), 60]);
  expect(stderr).not.toContain('unwrap');
});

it('refreshes the domains in a rollback that does not name them', async () => {
  const { put, run, total } = feedOf('undone');
  await put('a.jsonl', events(1));
  await run(...domains);
  await put('b.jsonl', events(2));
  const { runId } = JSON.parse((await run(...domains, '--json')).stdout);
  await project.lastro('consolidate', 'rollback', runId);

  expect(await total()).toBe(1);
});
