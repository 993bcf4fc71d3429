import { existsSync, readFileSync } from 'node:fs';
import { parseDocument } from 'yaml';
import type { z } from 'zod';
import { messageOf } from '../shared/errors.ts';
import { ExpectedError } from './errors.ts';
import { decodeText } from './io/text-file.ts';
import { isOverflow, withinYamlDepth, YamlTooDeepError } from './yaml-nesting.ts';

const readYaml = (text: string): unknown => {
  // The parser's own errors and warnings quote the text, which may be a secret that starts with `*`, `!` or `|`.
  const document = parseDocument(text, { merge: true });
  if (document.errors.some(isOverflow)) throw new YamlTooDeepError();

  const [fault] = [
    ...document.errors,
    ...document.warnings.filter(({ code }) => code === 'TAG_RESOLVE_FAILED'),
  ];
  const advice = 'put values with special characters in quotes';
  if (fault) {
    const [{ line, col } = { line: 1, col: 1 }] = fault.linePos ?? [];
    const kind = fault.code.toLowerCase().replaceAll('_', ' ');
    throw new Error(
      `invalid YAML at line ${line}, column ${col} (${kind}); check the indentation, and ${advice}`,
    );
  }
  try {
    return document.toJS();
  } catch (error) {
    throw isOverflow(error) ? error : new Error(`a value starts with * but is not a valid alias; ${advice}`);
  }
};

/** Parses YAML that may hold secrets. @throws Error that quotes none of the text */
export const parseYaml = (text: string): unknown => withinYamlDepth(() => readYaml(text));

/**
 * Describes a validation error without quoting a value that may be a secret. In `{ token:abc }` and `{ token:
 * ab,c }`, YAML reads all or part of the value as a key, so such keys are not printed in full.
 */
const describeIssue = (issue: z.core.$ZodIssue, content: unknown): string => {
  let node = content;
  const path = issue.path.map((key) => {
    node = Object(node)[key];
    return node === null ? String(key).replace(/:.*/s, ':…') : String(key);
  });
  const isValue = issue.code === 'unrecognized_keys' && issue.keys.some((key) => Object(node)[key] === null);
  const message = isValue
    ? 'an unknown key has no value; put a space after each colon, and values with commas in quotes'
    : issue.message;
  return `  ${path.join('.') || '(top level)'}: ${message}`;
};

/** Parses the file that a setting names, or the setting's own text. */
export const parseYamlSetting = (value: string): unknown => parseYaml(settingText(value));

const settingText = (value: string): string =>
  isInline(value) ? value : decodeText(readFileSync(value), value);

/**
 * Reads and validates the YAML (or JSON) configuration that a setting names: a path, or the text itself if it starts with
 * `{` or has several lines, for containers without a mounted file.
 * @param onText receives the text with its comments, since a pipe cannot be read twice
 * @throws ExpectedError with every violation and its path. It never quotes the file's text, nor a value that names no file.
 */
export const readYamlSetting = <Schema extends z.ZodType>(
  { setting, value, docs }: { setting: string; value: string; docs: string },
  schema: Schema,
  onText?: (text: string) => void,
): z.output<Schema> => {
  if (!isInline(value) && !existsSync(value))
    throw new ExpectedError(
      `${setting}: no such file, and the value is not YAML that starts with "{" or has several lines. See ${docs}.`,
    );
  const where = isInline(value) ? setting : `${setting} (${value})`;
  let content: unknown;
  try {
    const text = settingText(value);
    onText?.(text);
    content = parseYaml(text);
  } catch (error) {
    throw new ExpectedError(`${where}: ${messageOf(error).split('\n')[0]?.replace(/:$/, '')}. See ${docs}.`);
  }
  const parsed = schema.safeParse(content);
  if (parsed.success) return parsed.data;
  const lines = parsed.error.issues.map((issue) => describeIssue(issue, content));
  throw new ExpectedError(`${where} is not valid:\n${lines.join('\n')}\nSee ${docs}.`);
};

/** Whether a setting holds the configuration itself instead of a path. */
export const isInline = (value: string): boolean => value.startsWith('{') || value.includes('\n');
