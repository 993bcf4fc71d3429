import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { type InputSeries, promtoolContext } from '../../../test/services/servers/promtool.ts';
import type { ActiveAlert } from '../contract.ts';
import { durationMs } from '../promql/syntax.ts';
import { openEvaluation } from './evaluate.ts';
import { readRules } from './rule-file.ts';

type Expected = { exp_labels: Record<string, string>; exp_annotations: Record<string, string> };
type PlayedTest = {
  name: string;
  interval: string;
  input_series: InputSeries[];
  alert_rule_test: { eval_time: string; alertname: string; exp_alerts: Expected[] }[];
};

const read = (name: string): Promise<string> =>
  readFile(new URL(`../../../monitoring/${name}`, import.meta.url), 'utf8');
const rules = readRules(await read('rules.yml'), 'rules.yml');
const { tests } = parse(await read('rules.test.yml')) as { tests: PlayedTest[] };

const sorted = (alerts: Expected[]): string[] =>
  alerts
    .map(({ exp_labels, exp_annotations }) =>
      JSON.stringify([exp_labels, exp_annotations].map((each) => Object.entries(each).sort())),
    )
    .sort();

it.each(tests)(
  'the built-in rule evaluator fires the same alerts that the Prometheus rule unit test expects: $name',
  ({ interval, input_series, alert_rule_test }) => {
    const momentAt = promtoolContext(input_series, durationMs(interval));
    const evaluate = openEvaluation(rules, (rule, error) => expect.unreachable(`${rule}: ${String(error)}`));
    const asked = alert_rule_test.map((each) => ({ ...each, ms: durationMs(each.eval_time) }));
    let troubles: ActiveAlert[] = [];
    for (let ms = 0; ms <= Math.max(...asked.map((each) => each.ms)); ms += 15_000) {
      troubles = evaluate(momentAt(ms), troubles);
      for (const { alertname, exp_alerts } of asked.filter((each) => each.ms === ms)) {
        const found = troubles
          .filter(({ name, firing }) => firing && name === alertname)
          // promtool leaves out labels that are empty, as Prometheus does.
          .map(({ labels, annotations }) => ({
            exp_labels: Object.fromEntries(Object.entries(labels).filter(([, value]) => value !== '')),
            exp_annotations: annotations,
          }));
        expect([alertname, ms, ...sorted(found)]).toEqual([alertname, ms, ...sorted(exp_alerts)]);
      }
    }
  },
);
