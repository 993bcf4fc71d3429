import fc from 'fast-check';
import { expect, it } from 'vitest';
import { companyWithVariedAttorneys } from '../../../test/mandates/many-attorneys.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { decideUnhashed } from '../../quorum/quorum.ts';
import { actsOf, openBudget } from '../model/acts.ts';
import { mandateOf } from '../model/powers.ts';
import { caseFor, caseOf } from '../model/quorum-case.ts';
import { companySchema } from '../model/schema.ts';
import { instantsOf } from './impact.ts';
import { lossesByPower } from './signing.ts';

const now = new Date('2026-06-15T12:00:00Z');
const dayIn = (days: number): string =>
  new Date(now.getTime() + days * 86_400_000).toISOString().slice(0, 10);
const inputOf = (company: object): QuorumInput =>
  caseOf(mandateOf({ content: companySchema.parse(company), version: 0 }), now.toISOString(), (cpf) => cpf);
const endsOf = (input: QuorumInput): string[] => instantsOf([input], input.at).slice(1);

/** Decides every kind of act with all of the company's people, just before and at every end. */
const lossesByDeciding = (input: QuorumInput): Set<string> => {
  const order = ['no_quorum', 'undetermined', 'quorum'];
  const losses = new Set<string>();

  for (const { kind, act } of actsOf([input])) {
    const rankAt = (time: number): number =>
      order.indexOf(decideUnhashed(caseFor(input, act, new Date(time).toISOString())).verdict);
    for (const end of endsOf(input)) {
      if (rankAt(Date.parse(end)) < rankAt(Date.parse(end) - 1_000)) {
        losses.add(`${kind.power} ${end}`);
      }
    }
  }
  return losses;
};

const grants = fc.array(
  fc.record({
    until: fc.integer({ min: 1, max: 5 }).map((weeks) => dayIn(7 * weeks)),
    upTo: fc.constantFrom('10000.00', '50000.00'),
    powers: fc.subarray(['sign_credit_contract', 'sign_guarantee'], { minLength: 1 }),
  }),
  { minLength: 2, maxLength: 7 },
);
const alternatives = fc.subarray([{ procurador: 1, diretor: 1 }, { procurador: 2 }, { procurador: 3 }], {
  minLength: 1,
});

it('finds the same losses of quorum as a decision of every act at every end date', { tags: ['slow'] }, () => {
  let found = 0;

  fc.assert(
    fc.property(grants, alternatives, (terms, signers) => {
      const company = companyWithVariedAttorneys(terms.length, now);
      const instruments = company.instruments.map((one, index) => ({ ...one, ...terms[index] }));
      const rules = [{ power: '*', signers: [{ diretor: 2, procurador: 2 }, ...signers] }];
      const input = inputOf({ ...company, instruments, rules });

      const losses = lossesByPower(input, endsOf(input), openBudget(Infinity));
      expect(new Set(losses.map(({ power, at }) => `${power} ${at}`))).toEqual(lossesByDeciding(input));
      found += losses.length;
    }),
    { numRuns: 25 },
  );

  expect(found).toBeGreaterThan(25);
});

it('does not decide an act on the days on which only a spare attorney leaves', () => {
  const input = inputOf(companyWithVariedAttorneys(40, now));
  const ends = endsOf(input);
  let steps = 0;

  lossesByPower(input, ends, { hasTime: () => ++steps > 0, isSpent: () => false });

  expect(ends).toHaveLength(40);
  expect(steps).toBeLessThan(5 * [...actsOf([input])].length);
});
