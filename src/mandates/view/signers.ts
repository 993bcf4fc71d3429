import type { Pool } from 'pg';
import { z } from 'zod';
import { hasAmount } from '../../partners/partners.ts';
import { Problem } from '../../platform/http/problem.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { roleId } from '../../shared/wording/roles.ts';
import { analyse } from '../analysis/analyse.ts';
import { unknownKey, withPowersUsed } from '../model/check.ts';
import { day, key } from '../model/fields.ts';
import { termOf } from '../model/instruments.ts';
import { type Mandate, mandateOf } from '../model/powers.ts';
import { caseFor, caseOf, openIds } from '../model/quorum-case.ts';
import { withDebtor } from '../model/reading/implied-acts.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import type { Company } from '../model/schema.ts';
import { readStoredCatalog } from '../store/records.ts';
import { namesOf, tooSlow } from './company.ts';
import { findMoment, readRecordsAt } from './reading.ts';
import { mergedRow, readingSchema, versionQuery } from './schema.ts';
import { sourcesOf, sourcesSchema } from './signer-sources.ts';

export const signersQuery = z.strictObject({
  power: key,
  amountCents: z.coerce.number().int().min(0).optional(),
  collateral: z
    .enum(['real_estate'])
    .optional()
    .describe('The company also mortgages its own property for this debt.'),
  day: day.optional(),
  reading: readingSchema.optional(),
  version: versionQuery,
});

export const signersSchema = mergedRow.pick({ outcome: true, combinations: true, subjectTo: true }).extend({
  isWhole: z.boolean().describe('false: `combinations` is shortened.'),
  sources: sourcesSchema,
  isOpenAmount: z.boolean().describe('The act has an amount and none was given, so it exceeds every limit.'),
  endedTerms: z
    .object({ names: z.array(z.string()), lastDay: z.string() })
    .optional()
    .describe('If nobody may sign: the latest terms that ended and left their office vacant.'),
  powers: z
    .array(z.object({ key: z.string(), name: z.string() }))
    .describe('The acts that can be asked about.'),
});

type Signers = z.output<typeof signersSchema>;

export const signersExample: Signers = {
  outcome: 'quorum',
  combinations: [['Helena Prado']],
  subjectTo: [],
  isWhole: true,
  sources: ['cláusula 6ª'],
  isOpenAmount: false,
  powers: [{ key: 'sign_credit_contract', name: 'Contratar operação de crédito' }],
};

/** No key has a space, so no rule for some channels applies. */
const channel = 'any other';

/** Returns the latest terms that ended before `today`, in the roles that nobody holds on that day. */
const endedTermsOf = (company: Company, today: string): Pick<Signers, 'endedTerms'> => {
  const terms = (company.people ?? []).map((entry) => ({
    ...termOf(company, entry),
    name: entry.name,
    role: roleId(entry.role),
  }));
  const lastDayOf = ({ until, afterTerm, afterTermUntil }: (typeof terms)[number]): string =>
    (afterTerm ? afterTermUntil : until) ?? '9999-12-31';

  const held = terms
    .filter((term) => (term.from ?? '') <= today && today <= lastDayOf(term))
    .map(({ role }) => role);
  const ended = terms.filter((term) => lastDayOf(term) < today && !held.includes(term.role));
  const lastDay = ended.map(lastDayOf).sort().at(-1);
  if (lastDay === undefined) {
    return {};
  }

  const names = ended.filter((term) => lastDayOf(term) === lastDay).map(({ name }) => name);
  return { endedTerms: { names: [...new Set(names)], lastDay } };
};

/** Returns who may sign one act for a company by its record alone, or null if it has none. */
export const readSigners = async (
  { db, clock, caller }: { db: Pool; clock: () => Date; caller: string },
  cnpj: string,
  asked: z.output<typeof signersQuery>,
): Promise<Signers | null> => {
  const moment = await findMoment(db, cnpj, asked, clock());
  const records = moment && (await readRecordsAt(db, cnpj, moment));
  if (!moment || !records) return null;

  const catalog = withBuiltIn(await readStoredCatalog(db));
  const powers = withPowersUsed(records.own, catalog.powers);
  const keys = asked.collateral ? [asked.power, 'encumber_real_estate'] : [asked.power];
  const [unknown] = keys.flatMap(
    (one) => unknownKey({ ...catalog, powers }, { kind: 'powers', key: one, path: [] }) ?? [],
  );
  if (unknown) throw new Problem('validation-failed', unknown);

  const { amountCents = null } = asked;
  const isOpen = (power: string): boolean =>
    amountCents === null && powers.some((one) => one.key === power && hasAmount(one));
  const about = {
    isOpenAmount: keys.some(isOpen),
    powers: powers.map((one) => ({ key: one.key, name: one.name })),
  };
  if (records.own.content.active === false)
    return { ...about, outcome: 'nobody', combinations: [], subjectTo: [], sources: [], isWhole: true };

  const mandate = mandateOf(records.own, records.holdings, records.implied);
  const idOf = openIds();
  const actOf = (power: string, source: Mandate) => {
    const act = { power, amountCents, channel, ...(isOpen(power) && { openAmount: true }) };
    return {
      input: caseFor(caseOf(source, moment.at.toISOString(), idOf), act),
      approvals: source.approvals,
    };
  };
  const own = actOf(asked.power, mandate);
  const further = keys.slice(1).map((power) => actOf(power, withDebtor(mandate, 'self')));
  const found = await analyse(caller, 'jointSigners', { ...own, further });
  if (!found) throw tooSlow();

  const { named } = namesOf([mandate], idOf);
  return {
    ...about,
    ...found,
    ...(found.outcome === 'nobody' && endedTermsOf(records.own.content, dayInBrazil(moment.at))),
    sources: [...new Set([own, ...further].flatMap(({ input }) => sourcesOf(mandate, input, found)))],
    combinations: named(found.combinations),
    subjectTo: found.subjectTo.map((one) => ({ ...one, combinations: named(one.combinations) })),
  };
};
