import { z } from 'zod';
import type { CodedViolation } from '../../shared/wording/violations/violations.ts';

export const parameterTypes = ['text', 'integer', 'decimal', 'date', 'boolean'] as const;
export type ParameterType = (typeof parameterTypes)[number];

/** The value of a query's `$name` placeholder, written as text. */
export type NamedValue = {
  readonly name: string;
  readonly type: ParameterType;
  readonly value: string | null;
};

const spellings: Record<ParameterType, { readonly schema: z.ZodType; readonly error: CodedViolation }> = {
  text: {
    schema: z.string().refine((text) => text.isWellFormed() && !text.includes('\0')),
    error: { code: 'characters', message: 'expected well-formed text without NUL' },
  },
  integer: {
    schema: z.string().regex(/^-?\d{1,18}$/),
    error: { code: 'integer', message: 'expected a whole number of at most 18 digits' },
  },
  decimal: {
    schema: z.string().regex(/^-?\d{1,18}(\.\d{1,10})?$/),
    error: { code: 'number', message: 'expected a number such as 1250.50' },
  },
  date: { schema: z.iso.date(), error: { code: 'date', message: 'expected a date such as 2026-01-31' } },
  boolean: {
    schema: z.enum(['true', 'false']),
    error: { code: 'invalid', message: 'expected true or false' },
  },
};

/** Returns why a text is not a value of the type, without quoting it, or undefined if it is one. */
export const valueError = (type: ParameterType, value: string): CodedViolation | undefined =>
  spellings[type].schema.safeParse(value).success ? undefined : spellings[type].error;
