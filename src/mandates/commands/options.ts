import { extname } from 'node:path';
import type { z } from 'zod';
import { ExpectedError } from '../../platform/errors.ts';
import { defaultMessages } from '../../platform/http/violations.ts';

/** Parses a CLI option or argument with its schema. @throws ExpectedError */
export const parseOption = (name: string, schema: z.ZodType<string>, given: string): string => {
  const { data, error } = schema.safeParse(given, { error: defaultMessages });
  if (data === undefined) throw new ExpectedError(`${name}: ${error?.issues[0]?.message}`);
  return data;
};

/** The format that the extension of an `--out` file names. @throws ExpectedError */
export const formatOf = <const Format extends string>(path: string, formats: readonly Format[]): Format => {
  const format = formats.find((one) => `.${one}` === extname(path).toLowerCase());
  if (!format) throw new ExpectedError(`--out: expected a file name that ends in .${formats.join(' or .')}`);
  return format;
};
