import type { z } from 'zod';
import { plainCount } from './wording/counted.ts';

const nouns: Readonly<Record<string, string>> = {
  string: 'a string',
  boolean: 'true or false',
  int: 'an integer',
  number: 'a number',
  array: 'an array',
  object: 'an object',
  record: 'an object',
};

const formats: Readonly<Record<string, string>> = {
  email: 'an e-mail address',
  url: 'a URL',
  date: 'a date such as 2026-12-31',
  datetime: 'an RFC 3339 instant',
};

/** A bound with the unit of what it bounds: `1 entry`, `40 characters`. */
const boundText = (bound: number | bigint, origin: string): string => {
  if (origin === 'string') return plainCount(bound, 'character');
  return origin === 'array' ? plainCount(bound, 'entry', 'entries') : `${bound}`;
};

/** For a non-numeric value, Zod's integer schema reports "number" as the expected type. Its format tells it apart. */
export const expectsInteger = ({
  expected,
  inst,
}: z.core.$ZodRawIssue<z.core.$ZodIssueInvalidType>): boolean =>
  expected === 'int' || (expected === 'number' && inst !== undefined && 'format' in inst._zod.def);

/**
 * Describes what a Zod schema expected, to follow "expected" in a message. Used if the schema has no message
 * of its own.
 */
export const expectedBy = (issue: z.core.$ZodRawIssue): string => {
  switch (issue.code) {
    case 'invalid_type':
      return nouns[expectsInteger(issue) ? 'int' : issue.expected] ?? issue.expected;
    case 'invalid_value':
      return issue.values.map((value) => JSON.stringify(value)).join(' or ');
    case 'invalid_format':
      return formats[issue.format] ?? 'another form';
    case 'too_small':
      return `at least ${boundText(issue.minimum, issue.origin)}`;
    case 'too_big':
      return `at most ${boundText(issue.maximum, issue.origin)}`;
    default:
      return 'another value';
  }
};
