/**
 * Keeps an edit from overwriting a later one. A version is a hash of the editable content, so it also changes when an
 * erasure, a restore or a command changes that content.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { comparableJson } from './hooks/json-body.ts';
import { Problem } from './problem.ts';

export const versionSchema = z
  .string()
  .describe('Changes with the content. Send it as `basedOn` with an edit.');

export const basedOnSchema = z
  .string()
  .max(64)
  .optional()
  .describe('The `version` that was edited. If the content has changed since, the response is 409.');

/** Returns the version of some content. Null stands for content that does not exist. */
export const versionOf = (content: object | null): string =>
  hash('sha256', comparableJson(JSON.parse(JSON.stringify(content)))).slice(0, 16);

/**
 * Checks an edit against the stored content, which the caller has locked. An edit that is already stored passes, so a
 * retry after a lost response is no conflict.
 * @throws Problem `conflict`, with the reason `outdated_version`
 */
export const requireVersion = (
  basedOn: string | undefined,
  { stored, edited }: { stored: object | null; edited: object },
): void => {
  const version = versionOf(stored);
  if (basedOn === undefined || basedOn === version || versionOf(edited) === version) {
    return;
  }

  throw new Problem('conflict', 'It has changed since you read it. Read it again and repeat the edit.', {
    members: { reason: 'outdated_version' },
  });
};
