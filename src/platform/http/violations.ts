import type { z } from 'zod';
import { expectedBy } from '../../shared/expected.ts';
import { formatPointer } from '../../shared/json-pointer.ts';
import { detailOf, withCode } from '../../shared/schema-violations.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import type { FieldViolation } from './problem.ts';

const violationsOf = (issue: z.core.$ZodIssue): FieldViolation[] =>
  issue.code === 'unrecognized_keys'
    ? issue.keys.map((name) => ({
        pointer: formatPointer([...issue.path, name]),
        ...violation('unknown_field'),
      }))
    : [{ pointer: formatPointer(issue.path), ...detailOf(issue) }];

/** The error messages for schemas that define none of their own. */
export const defaultMessages = (issue: z.core.$ZodRawIssue): string =>
  withCode(issue, `expected ${expectedBy(issue)}${issue.input === undefined ? ', found nothing' : ''}`);

/** Parses a value with a schema, and returns either the data or all violations. */
export const readBySchema = <Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
): { data: z.output<Schema>; violations: [] } | { data: undefined; violations: FieldViolation[] } => {
  const { success, data, error } = schema.safeParse(value, { error: defaultMessages });
  return success
    ? { data, violations: [] }
    : { data: undefined, violations: error.issues.flatMap(violationsOf) };
};
