import type { ArnKind, Statement } from './permissions.ts';
import { type Placeholder, type Setting, slot } from './settings.ts';

/** The ARNs of a deployment, by kind of AWS resource. */
export type Arns = Readonly<Record<ArnKind, readonly string[]>>;

/** The deployment's value for each placeholder in the settings, or an empty string if it has none. */
export type Values = Readonly<Record<Placeholder, string>>;

/** An IAM statement in the JSON policy language. */
export type PolicyStatement = {
  readonly Sid: string;
  readonly Effect: 'Allow';
  readonly Action: readonly string[];
  readonly Resource: readonly string[];
  readonly Condition?: Record<string, Record<string, readonly string[]>>;
};

/**
 * Converts statements to IAM JSON with the deployment's ARNs. Leaves out a statement if there is no ARN of
 * its resource kind.
 */
export const renderPolicy = (statements: readonly Statement[], arns: Arns): PolicyStatement[] =>
  statements
    .filter(({ on }) => arns[on].length > 0)
    .map(({ sid, actions, on, suffixes, conditions }) => ({
      Sid: sid,
      Effect: 'Allow',
      Action: actions,
      Resource: arns[on].flatMap((arn) => suffixes.map((suffix) => `${arn}${suffix}`)),
      ...(conditions.length > 0 && {
        Condition: Object.fromEntries(
          conditions.map((condition) => [condition.test, { [condition.variable]: arns[condition.on] }]),
        ),
      }),
    }));

/**
 * Substitutes the placeholders in the settings' values. Leaves out a setting that uses a placeholder whose
 * value is empty.
 */
export const renderSettings = (settings: readonly Setting[], values: Values): Record<string, string> =>
  Object.fromEntries(
    settings
      .filter(({ uses }) => uses.every((name) => values[name] !== ''))
      .map(({ name, value, uses }) => [
        name,
        uses.reduce((text, used) => text.replaceAll(slot(used), () => values[used]), value),
      ]),
  );
