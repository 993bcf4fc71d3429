import { z } from 'zod';
import { storableText } from '../../platform/http/text-schema.ts';
import type { Alert, Silence } from '../contract.ts';

const text = storableText(1_000);

/**
 * Selects alerts by name, type, severity or any other label. A list of values matches if any of them does.
 */
export const matchSchema = z
  .record(z.string().regex(/^\w+$/), z.union([text, z.array(text).min(1)]))
  .describe('Matches by name, type, severity or any other label, each with one value or a list of values.');

export type Match = Silence['match'];

type Matched = Pick<Alert, 'name' | 'labels'>;

const labelOf = ({ name, labels }: Matched, label: string): string | undefined =>
  label === 'name' ? name : labels[label];

/** Whether an alert matches on all given labels. A missing label is treated as the empty string. */
export const isMatched = (match: Match, alert: Matched): boolean =>
  Object.entries(match).every(([label, values]) => [values].flat().includes(labelOf(alert, label) ?? ''));

/** While an alert that matches `by` fires, nobody is notified of new alerts that match `match`. */
export type Inhibition = {
  readonly by: Match;
  readonly match: Match;
  /** Labels that the suppressing alert and the suppressed alert must both have, with the same value. */
  readonly equal: readonly string[];
};

/**
 * Whether another firing alert suppresses this one. A label that must be equal in both alerts does not count
 * as equal if both lack it; otherwise an alert with no `partner` label, for example, would suppress all
 * others that have none.
 */
export const isInhibited = (
  inhibitions: readonly Inhibition[],
  alert: Alert,
  firing: readonly Alert[],
): boolean =>
  inhibitions.some(
    ({ by, match, equal }) =>
      isMatched(match, alert) &&
      firing.some(
        (other) =>
          other.id !== alert.id &&
          isMatched(by, other) &&
          equal.every((label) => {
            const value = labelOf(other, label);
            return value !== undefined && value === labelOf(alert, label);
          }),
      ),
  );
