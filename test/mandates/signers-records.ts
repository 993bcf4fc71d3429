/** Seeded random records in the `signers` spelling, with overlapping rules, dates, branches and holdings. */
import type { Party } from '../../src/mandates/doubts/open-doubts.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import type { Company, MandateRule } from '../../src/mandates/model/schema.ts';
import type { QuorumInput } from '../../src/quorum/contract.ts';
import { newRandom, type Random } from '../quorum/random.ts';
import { cnpjNumber } from '../services/builders/document-numbers.ts';
import { byLawsOf, companyOf } from './laws.ts';
import { type Asked, attorney, company, cpfOf, director, paper, rule } from './records.ts';

const [loan, guarantee] = ['sign_credit_contract', 'sign_guarantee'];

export const powers = [loan, 'issue_credit_note', guarantee, 'encumber_real_estate', 'open_account'];

/** One act of each kind that the records tell apart. */
export const acts: QuorumInput['act'][] = powers.flatMap((power) =>
  (power === 'open_account' ? [null, 10_001] : [10_000, 10_001, 100_001]).map((amountCents) => ({
    power,
    amountCents,
    channel: 'mobile',
  })),
);

const signers: Asked[] = [
  { diretor: 1 },
  { diretor: 2 },
  { diretor: 'majority' },
  { sócio: 'all' },
  { 'Diretor-Presidente': 1 },
  { diretor: 1, procurador: 1 },
  { mandatory: [cpfOf('C')], roles: { diretor: 1 } },
];

const anyRule = (random: Random): MandateRule => {
  const oneOf = (...choices: Partial<MandateRule>[]) => random.pick(choices);
  return rule(random.pick(['*', '*', loan, [loan, guarantee], 'open_account']), random.pick(signers), {
    ...oneOf({}, {}, { above: '100.00' }, { upTo: '100.00' }),
    ...oneOf({}, {}, { prevails: true }, { prevails: false }),
    ...oneOf({}, {}, {}, { needs: ['conselho'] }),
    ...oneOf(
      {},
      {},
      {},
      {},
      { from: '2026-02-01' },
      { until: '2026-05-31' },
      { until: '2026-12-31' },
      { channels: ['mobile'] },
    ),
  });
};

const otherByLaws: MandateRule[][] = [
  [rule('*', { diretor: 1 }, { exceptPowers: [guarantee] })],
  [rule('*', { diretor: 2 }, { exceptPowers: [loan] })],
  [
    {
      power: '*',
      template: 'isoladamente-exceto',
      with: { administradores: 'diretor', excecoes: [guarantee] },
    },
  ],
  [{ power: '*', template: 'com-aprovacao-acima-do-limite', with: { limite: '100.00' } }],
  [
    rule('*', { diretor: 2 }),
    { power: loan, template: 'procurador-com-alcada', with: { porAto: '100.00', porMes: '900.00' } },
  ],
];

const recordOf = (random: Random): Company => {
  const general = random.chance(0.3) ? random.pick(otherByLaws) : byLawsOf(random);
  const {
    people = [],
    approvals,
    ...record
  } = companyOf(random, [...general, ...random.some([anyRule(random), anyRule(random)], 0.4)]);
  const partners = random.chance(0.1) ? [director('G', { role: 'sócia-administradora' })] : [];

  const { entry, issues } = checkEntry('companies', { ...record, people: [...people, ...partners] });
  if (entry?.kind !== 'companies')
    throw new Error(`the generated record is invalid: ${JSON.stringify(issues)}`);
  return entry.content;
};

/** Returns a record, and a party that it decides for: itself, a branch, or a company that it represents. */
export const signersCase = (seed: number): { record: Company; party: Party } => {
  const random = newRandom(seed);
  const record = recordOf(random);
  const stored = { content: record, version: 1 };

  const branch = {
    ...company([attorney('M', 'm')], [rule(loan, { procurador: 1 }, { instrument: 'm' })], paper('m')),
    cnpj: cnpjNumber(1, 2),
  };
  const subsidiary = {
    ...company(
      [{ cnpj: record.cnpj, name: 'Holding', role: 'controladora' }],
      [rule('*', { controladora: 1 })],
    ),
    cnpj: cnpjNumber(2),
  };
  const related: Party[] = [
    { own: { content: branch, version: 1, headOffice: stored }, holdings: new Map() },
    { own: { content: subsidiary, version: 1 }, holdings: new Map([[record.cnpj, stored]]) },
  ];
  return { record, party: random.chance(0.25) ? random.pick(related) : { own: stored, holdings: new Map() } };
};
