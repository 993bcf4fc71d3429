import { hash } from 'node:crypto';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { NoteCode } from './finding-classes.ts';
import type { Issue } from './schema.ts';

/** A note: a part of a company record that is probably mistaken or surprising in effect, and lets nobody wrong sign. */
export type Warning = Issue & {
  code: NoteCode;
  /** The first day that the warning concerns, if that differs from the entry's own date. */
  day?: string;
  /** The two spellings of what is probably one role. */
  roles?: { held: string; named: string };
};

/** A warning that stops once the record lists its `confirmation` in `confirmedReadings`. */
export type Confirmable = Warning & { confirmation: string };

/**
 * Returns the code, such as `c1a2b3c4`, by which a user confirms a finding. It is a hash of the finding's entry and of
 * the entries that cause the finding, in any order, so editing any of them brings the finding back.
 */
export const confirmationOf = (entry: unknown, others: readonly unknown[]): string => {
  const textOf = (value: unknown): string => canonicalJson(JSON.parse(JSON.stringify(value)));
  return `c${hash('sha256', [textOf(entry), ...others.map(textOf).sort()].join()).slice(0, 7)}`;
};
