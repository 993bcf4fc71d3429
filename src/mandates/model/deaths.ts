import { endOfDay } from '../../shared/local-days.ts';
import { earliest, termOf } from './instruments.ts';
import { sourceGrantOf } from './members.ts';
import type { Company, Representative } from './schema.ts';

/** The hour of a death is not recorded, so whatever was signed on its day stands. */
export const isAfterDeath = (diedOn: string | undefined, at: Date): boolean =>
  diedOn !== undefined && at >= new Date(endOfDay(diedOn));

/**
 * Ends each sub-delegation with the day on which its delegator died, as a revocation would. One *sem reserva* that had
 * begun by then survives, because the grant was no longer the delegator's.
 * @param deathDays by CPF
 */
export const endingSubDelegations = (
  company: Company,
  deathDays: Readonly<Record<string, string>> = {},
): Company => {
  if (Object.keys(deathDays).length === 0) return company;

  const lastDayOf = (entry: Representative): string | undefined => {
    const ofDelegator = deathDays[entry.delegatedBy?.cpf ?? ''];
    const beginsAfterDeath = ofDelegator !== undefined && ofDelegator < (termOf(company, entry).from ?? '');
    return beginsAfterDeath ? ofDelegator : deathDays[sourceGrantOf(company, entry)?.cpf ?? ''];
  };

  const people = company.people?.map((entry) => {
    const lastDay = lastDayOf(entry);
    if (!lastDay) return entry;

    return { ...entry, revokedAt: earliest(entry.revokedAt, new Date(endOfDay(lastDay)).toISOString()) };
  });
  return { ...company, people };
};
