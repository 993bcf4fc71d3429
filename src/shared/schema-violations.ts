import { z } from 'zod';
import { expectsInteger } from './expected.ts';
import { type CodedViolation, type ViolationDetail, violation } from './wording/violations/violations.ts';

// Zod's error maps return only a message, but Zod keeps an issue's other properties. So the maps here leave the
// code in the issue's `detail`, where `detailOf` finds it.

type RawIssue = z.core.$ZodRawIssue;

/** The fields beside a violation's `message` in a response. */
export const violationCodeShape = {
  code: z.string().optional().describe('The stable kind of the mistake, such as `cpf` or `too_long`.'),
  params: z.record(z.string(), z.unknown()).optional().describe('The values for `code`, such as `max`.'),
};

const usualViolation = (issue: RawIssue): CodedViolation => {
  if (issue.input === undefined) return violation('required');

  switch (issue.code) {
    case 'too_small': {
      const min = Number(issue.minimum);
      if (issue.origin === 'string') return violation('too_short', { min });
      return violation(issue.origin === 'array' ? 'too_few' : 'too_small', { min });
    }
    case 'too_big': {
      const max = Number(issue.maximum);
      if (issue.origin === 'string') return violation('too_long', { max });
      return violation(issue.origin === 'array' ? 'too_many' : 'too_big', { max });
    }
    case 'invalid_format':
      return violation((['email', 'url', 'date'] as const).find((one) => one === issue.format) ?? 'invalid');
    case 'invalid_type':
      if (expectsInteger(issue)) return violation('integer');
      return violation(issue.expected === 'number' ? 'number' : 'invalid');
    case 'unrecognized_keys':
      return violation('unknown_field');
    default:
      return violation('invalid');
  }
};

/** For an error map: gives the issue a code, by default that of its kind of check, and returns `message`. */
export const withCode = (issue: RawIssue, message: string, detail = usualViolation(issue)): string => {
  Object.assign(issue, { detail });
  return message;
};

/** The options of a Zod check that reports a violation: `.refine(isCpf, failsWith(violation('cpf')))`. */
export const failsWith = (detail: CodedViolation) => ({
  error: (issue: RawIssue): string => withCode(issue, detail.message, detail),
});

/** Returns an issue's message, with its code if it has one. */
export const detailOf = ({
  detail,
  message,
}: {
  message: string;
  detail?: CodedViolation;
}): ViolationDetail => (detail ? { ...detail, message } : { message });
