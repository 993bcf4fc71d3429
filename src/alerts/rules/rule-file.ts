import { parse } from 'yaml';
import { z } from 'zod';
import { ExpectedError, expectedError } from '../../platform/errors.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { withinYamlDepth } from '../../platform/yaml-nesting.ts';
import { messageOf } from '../../shared/errors.ts';
import { alertTypes, severities } from '../contract.ts';
import { compileQuery, type Lookbacks, maxLookbacks } from '../promql/query.ts';
import { durationMs } from '../promql/syntax.ts';
import type { Vector } from '../promql/values.ts';
import { type Template, templateOf } from './template.ts';

const duration = z
  .string()
  .refine((text) => !Number.isNaN(durationMs(text)), 'expected a duration such as 30s or 5m')
  .transform(durationMs)
  .default(0);

/** A Prometheus rule file, restricted to alerting rules with `type` and `severity` labels. */
const fileSchema = z.strictObject({
  groups: z.array(
    z.strictObject({
      name: z.string().min(1),
      interval: duration.optional(),
      rules: z.array(
        z.strictObject({
          alert: z.string().regex(/^\w+$/, 'expected a name such as PartnerAway'),
          expr: z.string(),
          for: duration,
          keep_firing_for: duration,
          labels: z.looseObject({ type: z.enum(alertTypes), severity: z.enum(severities) }),
          annotations: z.record(z.string(), z.string()).default({}),
        }),
      ),
    }),
  ),
});

type Templates = Readonly<Record<string, Template>>;

export type Rule = {
  readonly name: string;
  readonly query: Vector;
  /** The names of the metrics that the query reads. */
  readonly metrics: readonly string[];
  /** How long the condition must last before the alert fires (`for`). */
  readonly forMs: number;
  /** How long the alert keeps firing after the condition clears (`keep_firing_for`). */
  readonly keepMs: number;
  readonly labels: Templates;
  readonly annotations: Templates;
};

export type RuleSet = {
  readonly rules: readonly Rule[];
  /** The metrics that the rules read, each with how far back in time they read it. */
  readonly reach: Lookbacks;
};

const templates = (texts: Readonly<Record<string, unknown>>): Templates =>
  Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, templateOf(String(text))]));

/**
 * Parses rules in Prometheus' format.
 * @throws ExpectedError naming a rule that is invalid or unsupported, since it could never fire
 */
export const readRules = (text: string, file: string): RuleSet => {
  const { success, data, error } = fileSchema.safeParse(yamlOf(text, file));
  if (!success) throw new ExpectedError(`${file}: ${z.prettifyError(error)}`);
  const reaches: Lookbacks[] = [];
  const rules = data.groups.flatMap((group) =>
    group.rules.map((rule): Rule => {
      try {
        const compiled = compileQuery(rule.expr);
        if (compiled.query.kind === 'scalar')
          throw new ExpectedError('expected an expression that returns a vector, found a scalar');
        reaches.push(compiled.reach);
        return {
          name: rule.alert,
          query: compiled.query,
          metrics: [...compiled.reach.keys()],
          forMs: rule.for,
          keepMs: rule.keep_firing_for,
          labels: templates(rule.labels),
          annotations: templates(rule.annotations),
        };
      } catch (cause) {
        const reason = expectedError(cause)?.message;
        throw reason === undefined ? cause : new ExpectedError(`${file}: rule ${rule.alert}: ${reason}`);
      }
    }),
  );
  return { rules, reach: maxLookbacks(reaches) };
};

/** Parses YAML. @throws ExpectedError with the position of a syntax error */
const yamlOf = (text: string, file: string): unknown => {
  try {
    return withinYamlDepth(() => parse(text));
  } catch (error) {
    throw new ExpectedError(`${file}: ${messageOf(error)}`);
  }
};

/** Reads the file named by a setting. @throws ExpectedError if it cannot be read */
export const readSettingFile = async (setting: string, path: string): Promise<string> => {
  try {
    return await readTextFile(path);
  } catch (error) {
    throw new ExpectedError(`${setting}: cannot read ${path}: ${messageOf(error)}`);
  }
};
