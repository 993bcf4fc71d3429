import { z } from 'zod';

export const parameterTypes = ['text', 'integer', 'decimal', 'date', 'boolean'] as const;
export type ParameterType = (typeof parameterTypes)[number];

/** The value of a query's `$name` placeholder, written as text. */
export type NamedValue = {
  readonly name: string;
  readonly type: ParameterType;
  readonly value: string | null;
};

const spellings: Record<ParameterType, { readonly schema: z.ZodType; readonly expected: string }> = {
  text: {
    schema: z.string().refine((text) => text.isWellFormed() && !text.includes('\0')),
    expected: 'well-formed text without NUL',
  },
  integer: { schema: z.string().regex(/^-?\d{1,18}$/), expected: 'a whole number of at most 18 digits' },
  decimal: { schema: z.string().regex(/^-?\d{1,18}(\.\d{1,10})?$/), expected: 'a number such as 1250.50' },
  date: { schema: z.iso.date(), expected: 'a date such as 2026-01-31' },
  boolean: { schema: z.enum(['true', 'false']), expected: 'true or false' },
};

/** Returns why a text is not a value of the type, without quoting it, or undefined if it is one. */
export const valueError = (type: ParameterType, value: string): string | undefined =>
  spellings[type].schema.safeParse(value).success ? undefined : `expected ${spellings[type].expected}`;
