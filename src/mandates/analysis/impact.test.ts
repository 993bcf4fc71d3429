import { expect, it } from 'vitest';
import { companyWithAttorneys } from '../../../test/mandates/many-attorneys.ts';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { decideUnhashed } from '../../quorum/quorum.ts';
import { actsOf, openBudget } from '../model/acts.ts';
import { mandateOf } from '../model/powers.ts';
import { caseFor, caseOf } from '../model/quorum-case.ts';
import { companySchema } from '../model/schema.ts';
import { impactOf, instantsOf } from './impact.ts';
import { openReduction } from './reduce.ts';

const now = new Date('2026-06-15T12:00:00Z');
const loan = 'sign_credit_contract';
const attorney = (n: number): string => cpfNumber(10 + n);
const inputOf = (company: object): QuorumInput =>
  caseOf(mandateOf({ content: companySchema.parse(company), version: 0 }), now.toISOString(), (cpf) => cpf);

/** Attorneys who may all sign loans, `together` at a time. */
const alike = (attorneys: number, together: number): QuorumInput => {
  const company = companyWithAttorneys(attorneys, now);
  return inputOf({
    ...company,
    instruments: company.instruments.map(({ upTo, ...one }) => ({ ...one, powers: [loan] })),
    rules: [{ power: '*', signers: [{ diretor: 2 }, { procurador: together }] }],
  });
};

it.each<[string, object[]]>([
  ['with a director', [{ power: '*', signers: [{ diretor: 1, procurador: 1 }] }]],
  ['by majority', [{ power: '*', signers: [{ procurador: 'majority' }] }]],
  ['under their own rule', [{ power: '*', instrument: 'procuracao-2', signers: [{ procurador: 2 }] }]],
  [
    'under a requirement',
    [
      { power: '*', allow: [{ procurador: 1 }] },
      { power: loan, above: '70000.00', require: [{ diretor: 1 }] },
    ],
  ],
  ['by delegation', [{ power: '*', allow: [{ diretor: 2 }], delegable: true }]],
])('a reduced input has the same combinations when attorneys sign %s', (_, rules) => {
  const spelling = 'allow' in (rules[0] as object) ? 'allow' : 'signers';
  const input = inputOf({
    ...companyWithAttorneys(4, now),
    rules: [{ power: '*', [spelling]: [{ diretor: 2 }] }, ...rules],
  });
  const reduce = openReduction([input]);

  for (const { act } of actsOf([input]))
    for (const at of instantsOf([input], input.at)) {
      const { verdict, coalitions } = decideUnhashed(caseFor(input, act, at));
      expect(decideUnhashed(reduce(act).at(at).cases[0] as QuorumInput)).toMatchObject({
        verdict,
        coalitions,
      });
    }
});

it('finds one more attorney among more combinations than the engine lists', () => {
  const impact = impactOf(alike(59, 2), alike(60, 2), openBudget(60_000));

  expect([impact.gains, impact.loses, impact.omitted]).toEqual([[attorney(59)], [], undefined]);
  expect(new Set(impact.rows[0]?.gained.flat()).size).toBe(60);
});

it('lists everybody who gains', () => {
  const { gains, rows } = impactOf(alike(60, 2), alike(60, 1), openBudget(60_000));

  expect(gains).toHaveLength(60);
  expect(rows.map(({ gained, from }) => [gained.length, from])).toEqual([
    [60, null],
    [60, null],
  ]);
});

it('says what it did not compare, and who may gain there', () => {
  const late = impactOf(alike(2, 2), alike(3, 2), openBudget(-1));
  expect(late.omitted).toMatchObject({
    from: now.toISOString(),
    mayGain: expect.arrayContaining([attorney(2)]),
  });

  const { gains, loses, omitted } = impactOf(alike(14, 4), alike(15, 4), openBudget(60_000));
  expect(omitted?.acts[0]).toMatchObject({ power: loan });
  expect([...gains, ...(omitted?.mayGain ?? [])]).toContain(attorney(14));
  expect(loses).toEqual([]);
});

it('names the approval that a gain depends on', () => {
  const company = { ...companyWithAttorneys(0, now), facts: { ata: 'ata do conselho' } };
  const rules = [{ power: loan, allow: [{ diretor: 1 }], needs: ['ata'] }];
  const { rows } = impactOf(
    inputOf({ ...company, rules: [] }),
    inputOf({ ...company, rules }),
    openBudget(60_000),
  );

  expect(rows[0]).toMatchObject({ ifApproved: true, needs: ['ata do conselho'] });
});

it('gives each combination only the approvals that it needs', () => {
  const people = ['presidente', 'vice'].map((role, n) => ({ cpf: attorney(n), name: role, role }));
  const company = { ...companyWithAttorneys(0, now), people, facts: { ata: 'ata', ausencia: 'ausência' } };
  const rules = [
    { power: loan, allow: [{ presidente: 1 }], needs: ['ata'] },
    { power: loan, allow: [{ vice: 1 }], needs: ['ata', 'ausencia'] },
  ];
  const { rows } = impactOf(
    inputOf({ ...company, rules: [] }),
    inputOf({ ...company, rules }),
    openBudget(60_000),
  );

  expect(Object.fromEntries(rows.map(({ gained, needs }) => [gained.join(), needs]))).toEqual({
    [attorney(0)]: ['ata'],
    [attorney(1)]: ['ata', 'ausência'],
  });
});
