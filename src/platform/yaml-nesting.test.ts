import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { readRules } from '../alerts/rules/rule-file.ts';
import { readEntries } from '../mandates/file/read.ts';
import { parseDashboardFile } from '../queries/dashboard-file.ts';
import { parseYaml } from './yaml-file.ts';

const limit = 'nested deeper than the limit of 100 levels';

const lists = (depth: number): string => `companies: ${'['.repeat(depth)}${']'.repeat(depth)}\n`;

describe.each([
  ['one level too deep', lists(100)],
  ['deeper than the stack, in brackets', lists(10_000)],
  ['deeper than the stack, in blocks', `companies:\n  ${'- '.repeat(10_000)}x\nareas: []\n`],
  ['an alias inside its own anchor', 'companies: &all [*all]\n'],
])('YAML that is %s names the limit', (_, text) => {
  it('in a setting', () => {
    expect(() => parseYaml(text)).toThrow(limit);
  });

  it('in alert rules', () => {
    expect(() => readRules(text, 'rules.yaml')).toThrow(`rules.yaml: ${limit}`);
  });

  it('in a dashboard', async () => {
    const refusal = await Promise.try(parseDashboardFile, text).catch((error: unknown) => error);
    expect(JSON.stringify(refusal)).toContain(limit);
  });

  it('in a mandates file', async () => {
    const issues = await Array.fromAsync(readEntries('bank.yaml', Readable.from([Buffer.from(text)])));
    expect(issues).toEqual([{ line: 1, field: '', message: limit }]);
  });
});

it('reads YAML that is as deep as the limit', () => {
  expect(parseYaml(lists(99))).toHaveProperty('companies');
});
