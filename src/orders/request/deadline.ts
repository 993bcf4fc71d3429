import { z } from 'zod';
import type { AreaParameters } from '../../partners/partners.ts';
import type { FieldViolation } from '../../platform/http/problem.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay, isLocalDate } from '../../shared/local-days.ts';
import { failsWith } from '../../shared/schema-violations.ts';
import { violation } from '../../shared/wording/violations/violations.ts';

const dayOrInstant = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);

export const deadlineSchema = z
  .string()
  .refine(
    (text) => text.startsWith('2') && dayOrInstant.safeParse(text).success,
    failsWith(violation('deadline')),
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

  const violations: FieldViolation[] = [];
  if (latest && deadline > latest)
    violations.push({ pointer, ...violation('deadline_too_late', { latest: latest.toISOString() }) });
  else if (deadline < earliest)
    violations.push({ pointer, ...violation('deadline_too_early', { earliest: earliest.toISOString() }) });

  return { deadline, violations };
};
