import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { z } from 'zod';
import { messageOf } from '../shared/errors.ts';
import { ExpectedError } from './cli/errors.ts';
import { decodeText } from './files/text-file.ts';

/** Loads the parser on first use: most commands read no YAML, and its 72 modules add to their start-up time. */
const parse = (text: string): unknown =>
  (createRequire(import.meta.url)('yaml') as typeof import('yaml')).parse(text);

/**
 * Reads and validates the YAML (or JSON) configuration that a setting names: a path, or the text itself if it starts with
 * `{` or has several lines, for containers without a mounted file.
 * @throws ExpectedError with every violation and its path. It never quotes the file's text.
 */
export const readYamlSetting = <Schema extends z.ZodType>(
  { setting, value, docs }: { setting: string; value: string; docs: string },
  schema: Schema,
): z.output<Schema> => {
  const where = isInline(value) ? setting : `${setting} (${value})`;
  let content: unknown;
  try {
    content = parse(isInline(value) ? value : decodeText(readFileSync(value), value));
  } catch (error) {
    throw new ExpectedError(`${where}: ${messageOf(error).split('\n')[0]?.replace(/:$/, '')}. See ${docs}.`);
  }
  const parsed = schema.safeParse(content);
  if (parsed.success) return parsed.data;
  const lines = parsed.error.issues.map(
    ({ path, message }) => `  ${path.join('.') || '(top level)'}: ${message}`,
  );
  throw new ExpectedError(`${where} is not valid:\n${lines.join('\n')}\nSee ${docs}.`);
};

/** Whether a setting holds the configuration itself instead of a path. */
export const isInline = (value: string): boolean => value.startsWith('{') || value.includes('\n');
