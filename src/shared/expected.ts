import type { z } from 'zod';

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

const units: Readonly<Record<string, string>> = { string: ' characters', array: ' entries' };

/**
 * Describes what a Zod schema expected, to follow "expected" in a message. Used if the schema has no message
 * of its own.
 */
export const expectedBy = (issue: z.core.$ZodRawIssue): string => {
  switch (issue.code) {
    case 'invalid_type': {
      // For a non-numeric value, Zod's integer schema reports "number" as the expected type, so detect that
      // schema by its format.
      const isWhole = issue.expected === 'number' && issue.inst && 'format' in issue.inst._zod.def;
      return nouns[isWhole ? 'int' : issue.expected] ?? issue.expected;
    }
    case 'invalid_value':
      return issue.values.map((value) => JSON.stringify(value)).join(' or ');
    case 'invalid_format':
      return formats[issue.format] ?? 'another form';
    case 'too_small':
      return `at least ${issue.minimum}${units[issue.origin] ?? ''}`;
    case 'too_big':
      return `at most ${issue.maximum}${units[issue.origin] ?? ''}`;
    default:
      return 'another value';
  }
};
