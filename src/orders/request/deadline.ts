import { z } from 'zod';
import type { AreaParameters } from '../../partners/partners.ts';
import type { FieldViolation } from '../../platform/http/problem.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay, isLocalDate } from '../../shared/local-days.ts';

const dayOrInstant = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);

export const deadlineSchema = z
  .string()
  .refine(
    (text) => text.startsWith('2') && dayOrInstant.safeParse(text).success,
    'expected a date like 2026-12-31, or an RFC 3339 timestamp',
  );

type Limits = Pick<AreaParameters, 'signingLimitSeconds' | 'maxSigningLimitSeconds'>;

/** Returns the instant of a deadline. A day lasts until its end in São Paulo. */
const instantOf = (text: string): number =>
  isLocalDate(text) ? Date.parse(endOfDay(text)) - 1 : Date.parse(text);

/**
 * Checks a `signingDeadline` against the area's maximum, which counts from `start`. The last day that the area
 * allows ends when that maximum does.
 */
export const checkDeadline = (
  text: string,
  { signingLimitSeconds, maxSigningLimitSeconds: maxSeconds = signingLimitSeconds }: Limits,
  { start, earliest }: { start: Date; earliest: Date },
): { deadline: Date; violations: FieldViolation[] } => {
  const pointer = '/signingDeadline';
  const latest = maxSeconds === undefined ? undefined : new Date(+start + maxSeconds * 1_000);
  const isLastDay = latest && text === dayInBrazil(latest);
  const deadline = isLastDay ? latest : new Date(instantOf(text));

  if (latest && deadline > latest) {
    const message = `expected a deadline up to ${latest.toISOString()}; to allow a later one, raise the area's maxSigningDeadlineDays`;
    return { deadline, violations: [{ pointer, message }] };
  }
  if (deadline < earliest) {
    const message = `expected a deadline after ${earliest.toISOString()}`;
    return { deadline, violations: [{ pointer, message }] };
  }
  return { deadline, violations: [] };
};
