import { glob, readFile } from 'node:fs/promises';
import { beforeAll, expect, it } from 'vitest';
import { compileQuery } from '../promql/query.ts';
import { readRules } from './rule-file.ts';

const root = new URL('../../../', import.meta.url).pathname;
let known: Set<string>;
beforeAll(async () => {
  known = new Set(['lastro_process_cpu_seconds_total', 'lastro_process_resident_memory_bytes']);
  for await (const file of glob('src/**/*.ts', { cwd: root, exclude: ['**/*.test.ts'] }))
    for (const [, name = ''] of (await readFile(root + file, 'utf8')).matchAll(/'(lastro_\w+)'/g))
      known.add(name);
});

const unknown = (names: Iterable<string>): string[] =>
  [...names].filter((name) => !known.has(name) && !known.has(name.replace(/_(?:bucket|sum|count)$/, '')));

it('the rules use only metrics that Lastro defines', async () => {
  const { reach } = readRules(await readFile(`${root}monitoring/rules.yml`, 'utf8'), 'rules.yml');
  expect(unknown(reach.keys())).toEqual([]);
});

it('the dashboard panels use only metrics that Lastro defines', async () => {
  const { panels } = JSON.parse(await readFile(`${root}monitoring/grafana/desk.json`, 'utf8')) as {
    panels: { title: string; targets: { expr: string }[] }[];
  };
  const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  expect(queries.length).toBeGreaterThan(10);
  for (const query of queries)
    expect(unknown(compileQuery(query.replaceAll('$__rate_interval', '1m')).reach.keys())).toEqual([]);
});
