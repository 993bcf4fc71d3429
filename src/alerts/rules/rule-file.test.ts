import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { isLakeMetric, ruleRoles } from './roles.ts';
import { readRules } from './rule-file.ts';

const file = (rule: string): string => `groups: [{ name: test, rules: [${rule}] }]`;
const rule = (change: string): string =>
  file(`{ alert: Away, expr: up == 0, labels: { type: application, severity: warning }, ${change} }`);

describe('the rules file', () => {
  it('parses the shipped rules, each of which has a runbook', async () => {
    const path = new URL('../../../monitoring/rules.yml', import.meta.url);
    const { rules } = readRules(await readFile(path, 'utf8'), 'rules.yml');
    expect(rules.length).toBeGreaterThan(2);
    for (const { name, annotations } of rules) {
      const page = annotations['runbook']?.({ labels: {}, value: 0 }) ?? `no runbook for ${name}`;
      const text = await readFile(new URL(`../../../${page}`, import.meta.url), 'utf8');
      expect(text).toMatch(new RegExp(`^# ${name}: `));
    }
  });

  it('gives each shipped rule one role', async () => {
    const path = new URL('../../../monitoring/rules.yml', import.meta.url);
    const { rules } = readRules(await readFile(path, 'utf8'), 'rules.yml');

    expect(Object.values(ruleRoles).flat().sort()).toEqual(
      [...new Set(rules.map(({ name }) => name))].sort(),
    );
  });

  it("a pass can evaluate all the shipped rules of an alert about the lake's state, or none", async () => {
    const path = new URL('../../../monitoring/rules.yml', import.meta.url);
    const { rules } = readRules(await readFile(path, 'utf8'), 'rules.yml');

    const mixed = [...Map.groupBy(rules, ({ name }) => name)].filter(
      ([, named]) => new Set(named.flatMap(({ metrics }) => metrics.map(isLakeMetric))).size > 1,
    );

    expect(mixed.map(([name]) => name)).toEqual([]);
  });

  it.each([
    ['groups: [', 'rules.yml: '],
    [file('{ alert: Away, expr: up }'), 'labels'],
    [rule('expression: up'), 'expression'],
    [rule('for: soon'), 'expected a duration such as 30s or 5m'],
    [rule('annotations: { summary: "{{ range }}" }'), 'rule Away: expected {{ $labels.NAME }}'],
    [
      rule('').replace('up == 0', '"1 + 1"'),
      'rule Away: expected an expression that returns a vector, found a scalar',
    ],
    [rule('').replace('up == 0', '"up =="'), 'rule Away: up ==: "the end" is not valid PromQL'],
    [rule('').replace('up == 0', '"topk(3, up)"'), '"topk" is not supported by the built-in evaluator'],
    [rule('').replace('up == 0', '"{job=~\\"a\\"}"'), 'has no metric name'],
  ])('rejects an invalid rules file and names the error: %s', (text, words) => {
    expect(() => readRules(text, 'rules.yml')).toThrow(words);
  });
});
