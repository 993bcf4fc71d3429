// @module-tag slow
// @module-tag extended
import { expect, test } from 'vitest';
import { mandateAsWritten } from '../../src/mandates/model/powers.ts';
import { caseFor, caseOf } from '../../src/mandates/model/quorum-case.ts';
import { companySchema } from '../../src/mandates/model/schema.ts';
import { decideUnhashed, parseInput } from '../../src/quorum/quorum.ts';
import { diceOf, powers } from './dice.ts';
import { decideParty } from './model-party.ts';
import type { Act } from './model-rules.ts';
import { mandatesAt } from './model-terms.ts';
import type { Alternative, Company, Instrument, Rule } from './story.ts';
import { namesOf, recordsFor } from './wire.ts';

type Roles = Alternative['roles'];

const ofAttorneys: Roles[] = [
  { procurador: 1 },
  { procurador: 2 },
  { procurador: 'all' },
  { procurador: 1, diretor: 1 },
];
const ofDirectors: Roles[] = [{ diretor: 1 }, { diretor: 2 }, { diretor: 'all' }, { diretor: 'majority' }];

/** Generates by-laws and three powers of attorney. D holds two, and C is also a director. */
const companyOf = (seed: number): Company => {
  const { key, pick, maybe, odds } = diceOf(seed);
  const paperOf = (): Instrument => ({
    key: key(),
    kind: 'procuracao',
    ...maybe(0.2, { powers: [pick(...powers)] }),
    ...maybe(0.2, { upTo: 100 }),
    ...maybe(0.1, { until: -1 }),
  });
  const [first, second] = [paperOf(), paperOf()];
  const third = { ...paperOf(), ...maybe(0.4, { delegatedFrom: first.key }) };
  const instruments = [first, second, third];

  const ruleOf = (choices: Roles[]): Rule => ({
    key: key(),
    power: odds(0.6) ? '*' : [pick(...powers)],
    signers: [1, 0.25].filter(odds).map(() => ({ roles: pick(...choices) })),
    ...pick({}, {}, { upTo: 100 }, { above: 100 }),
    ...maybe(0.1, { needs: ['conselho'] }),
  });
  const prohibitionOf = (paper: Instrument): Rule => ({
    key: key(),
    power: odds(0.3) ? '*' : [pick(...powers)],
    forbid: true,
    binds: 'holders',
    instrument: paper.key,
    ...maybe(0.3, { above: 100 }),
    ...maybe(0.3, { unless: ['conselho'] }),
  });
  const grantOf = (who: string, paper?: Instrument) => ({
    key: key(),
    who,
    ...(paper ? { role: 'procurador', instrument: paper.key } : { role: 'diretor' }),
    ...maybe(0.1, { upTo: 100 }),
  });

  return {
    instruments,
    people: [
      ...['A', 'B', 'C'].map((who) => grantOf(who)),
      grantOf('D', first),
      grantOf('D', second),
      grantOf('E', third),
      grantOf(pick('C', 'F'), pick(...instruments)),
    ],
    rules: [
      ...[ofDirectors, ofDirectors, ofAttorneys].map(ruleOf),
      ...instruments.flatMap((paper) =>
        [0.6, 0.3].filter(odds).map(() => ({
          ...ruleOf(ofAttorneys),
          ...maybe(0.3, { holdersOnly: true }),
          instrument: paper.key,
        })),
      ),
      ...instruments.filter(() => odds(0.3)).map(prohibitionOf),
    ],
    approvals: [],
  };
};

test('random powers of attorney give the same signers as the reference model', () => {
  const names = namesOf(1);

  for (let seed = 0; seed < 150; seed += 1) {
    const stored = { P: companyOf(seed) };
    const { companies } = recordsFor(names, stored, ['P']) as { companies: unknown[] };
    const mandate = mandateAsWritten({ content: companySchema.parse(companies[0]), version: 1 });
    const open = caseOf(mandate, `${names.day}T15:00:00Z`, names.letterOf);
    const question = {
      world: mandatesAt(stored, 0),
      deceased: [],
      party: 'P',
      used: () => 0,
      note: () => {},
    };

    for (const power of powers)
      for (const amount of [100, 101]) {
        const input = caseFor(open, { power, amountCents: amount * 100, channel: 'mobile' });
        const { verdict, coalitions } = decideUnhashed(input);
        const expected = decideParty({ ...question, act: { power, amount, channel: 'mobile' } as Act });
        expect
          .soft(
            [
              parseInput(input).ok,
              verdict,
              verdict === 'quorum' ? coalitions.minimal.toSorted().join(' ') : '',
            ],
            `seed ${seed}, ${power}, ${amount}`,
          )
          .toEqual([true, expected.verdict, expected.combinations.join(' ')]);
      }
  }
}, 120_000);
