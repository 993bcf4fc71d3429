import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { promtoolContext } from '../../../test/services/servers/promtool.ts';
import { compileQuery } from './query.ts';
import type { Sample } from './values.ts';

// `promtool` comes from the Debian package `prometheus`; PROMTOOL overrides its path.
const promtool = process.env['PROMTOOL'] || 'promtool';
const run = promisify(execFile);
const there = await run(promtool, ['--version']).then(
  () => true,
  () => false,
);

const expressions = 5_000;

/** A seeded pseudo-random generator (mulberry32). */
const randomFrom = (seed: number) => {
  let state = seed;
  return (below: number): number => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * below);
  };
};
const random = randomFrom(4_711);
const one = <T>(of: readonly T[]): T => of[random(of.length)] as T;

const input = [
  ...['a', 'b', 'c'].flatMap((job) => [
    { series: `calls{job="${job}",code="200"}`, values: '0+7x12 3+5x20 _x3 8x10' },
    { series: `calls{job="${job}",code="500"}`, values: `0+${job.charCodeAt(0) - 96}x40` },
    { series: `load{job="${job}"}`, values: `${job === 'b' ? '_x9 ' : ''}4 -2 0.5 9x9 3-1x30` },
  ]),
  ...['0.1', '0.5', '1', '+Inf'].map((le, index) => ({
    series: `took_bucket{le="${le}"}`,
    values: `0+${index * 3 + 1}x44`,
  })),
];

const selector = (): string =>
  one([
    'calls',
    'load',
    'calls{code="500"}',
    'calls{job=~"a|b"}',
    'load{job!="a"}',
    'calls{code!~"5.."}',
    'gone',
  ]);
const range = (): string => `${selector()}[${one(['1m', '90s', '5m'])}]${one(['', '', ' offset 1m'])}`;
const vector = (depth: number): string => {
  if (depth === 0) return selector();
  const inner = (): string => vector(depth - 1);
  return one([
    selector,
    () => `${one(['rate', 'increase', 'delta', 'changes', 'resets'])}(${range()})`,
    () => `${one(['avg', 'sum', 'min', 'max', 'count', 'last', 'present'])}_over_time(${range()})`,
    () =>
      `${one(['sum', 'min', 'max', 'avg', 'count'])} ${one(['by (job) ', 'without (code) ', ''])}(${inner()})`,
    () => `${one(['abs', 'ceil', 'floor', 'round'])}(${inner()})`,
    () => `clamp_max(${inner()}, ${random(20)})`,
    () => `(${inner()} ${one(['+', '-', '*', '/', '>', '<=', '==', '!='])} ${random(9)})`,
    () => `(${inner()} ${one(['>', '<', '>='])} bool ${random(9)})`,
    () =>
      `(sum by (job) (${inner()}) ${one(['+', '/', '>', 'and', 'or', 'unless'])} sum by (job) (${inner()}))`,
    () => `(${selector()} / on (job) group_left sum by (job) (${inner()}))`,
    () => `histogram_quantile(0.${random(10)}, rate(took_bucket[5m]))`,
    () => `absent(${selector()})`,
    () => `-${inner()}`,
  ])();
};

/**
 * Converts a sample to promtool's format: labels in braces, and a value that YAML parses as the same double.
 */
const expected = ({ labels, value }: Sample) => {
  const { __name__: name = '', ...rest } = labels;
  const text = Object.entries(rest).map(([label, told]) => `${label}="${told}"`);
  return { labels: `${name}{${text.join(',')}}`, value: Number.isFinite(value) ? value : undefined };
};

/**
 * Returns the mismatches in promtool's output. Rounding differences are ignored, since promtool sums in a
 * different order.
 */
const disagreements = (output: string): string[] => {
  const value = /(?<=\} )[-+\d.E]+/g;
  const isSame = (ours: string, theirs: string): boolean => {
    const [one, other] = [ours, theirs].map((text) =>
      [...text.matchAll(value)].map(([digits]) => Number(digits)),
    );
    return (
      ours.replaceAll(value, '') === theirs.replaceAll(value, '') &&
      one?.every((number, index) => Math.abs(number - (other?.[index] ?? 0)) <= 1e-9 * Math.abs(number)) ===
        true
    );
  };
  const failures = output.matchAll(/expr: .*\n\s*exp: ?(.*)\n\s*got: ?(.*)/g);
  return [...failures].flatMap(([all, ours = '', theirs = '']) => (isSame(ours, theirs) ? [] : [all]));
};

it.skipIf(!there)(
  `agrees with promtool on ${expressions} random expressions`,
  async () => {
    const momentAt = promtoolContext(input, 15_000);
    const tests: object[] = [];
    while (tests.length < expressions) {
      const expr = vector(1 + random(3));
      const ms = 60_000 + random(36) * 15_000;
      const { query } = compileQuery(expr);
      let found: readonly Sample[];
      try {
        found = query.kind === 'vector' ? query.at(momentAt(ms)) : [];
      } catch {
        // Ambiguous vector matching. Prometheus rejects it too, but a promtool test cannot expect an error.
        continue;
      }
      const samples = found.map(expected);
      // JSON has no NaN.
      if (samples.some(({ value }) => value === undefined)) continue;
      tests.push({ expr, eval_time: `${ms / 1_000}s`, exp_samples: samples });
    }
    const folder = await mkdtemp(join(tmpdir(), 'lastro-promtool-'));
    try {
      const file = join(folder, 'random.test.json');
      await writeFile(
        file,
        JSON.stringify({
          evaluation_interval: '15s',
          tests: [{ interval: '15s', input_series: input, promql_expr_test: tests }],
        }),
      );
      // promtool prints successes to one stream and failures to the other.
      const { stdout, stderr } = await run(promtool, ['test', 'rules', file], { maxBuffer: 2 ** 28 }).catch(
        (error: { stdout: string; stderr: string }) => error,
      );
      const told = (stdout + stderr).replaceAll(/\n\s*\n/g, '\n');
      expect(told).toMatch(/SUCCESS|FAILED/);
      expect(told).not.toContain('err:');
      expect(disagreements(told)).toEqual([]);
    } finally {
      await rm(folder, { recursive: true });
    }
  },
  300_000,
);

it.skipIf(!there)('promtool accepts the shipped rules and passes their tests', async () => {
  const file = new URL('../../../monitoring/rules.test.yml', import.meta.url).pathname;
  expect((await run(promtool, ['test', 'rules', file])).stdout).toContain('SUCCESS');
});
