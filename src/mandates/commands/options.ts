import type { z } from 'zod';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { defaultMessages } from '../../platform/http/violations.ts';

/** Parses a CLI option or argument with its schema. @throws ExpectedError */
export const parseOption = (name: string, schema: z.ZodType<string>, given: string): string => {
  const { data, error } = schema.safeParse(given, { error: defaultMessages });
  if (data === undefined) throw new ExpectedError(`${name}: ${error?.issues[0]?.message}`);
  return data;
};
