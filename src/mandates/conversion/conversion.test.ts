// @module-tag slow
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  attorney,
  company,
  cpfOf,
  director,
  inputFor,
  now,
  paper,
  rule,
  signersIn,
} from '../../../test/mandates/records.ts';
import { acts, powers, signersCase } from '../../../test/mandates/signers-records.ts';
import { times } from '../../../test/services/runner/times.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { checkSigners, decideUnhashed } from '../../quorum/quorum.ts';
import { openDoubts, type Party } from '../doubts/open-doubts.ts';
import { caseFor } from '../model/quorum-case.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import { type Company, companySchema, isInferred, type MandateRule } from '../model/schema.ts';
import { companyWarnings } from '../model/warnings.ts';
import { undatedPart } from '../store/as-known.ts';
import { companyAsKnown } from '../store/known-at.ts';
import { inputOf, proposeConversion } from './propose.ts';

const [loan, guarantee] = ['sign_credit_contract', 'sign_guarantee'];
const catalog = withBuiltIn({ powers: [], platforms: [], signatureMethods: [] });
const setting = {
  powers: catalog.powers.filter(({ key }) => powers.includes(key)),
  now: new Date(now),
  caller: 'test',
};

const alone = (content: Company): Party => ({ own: { content, version: 1 }, holdings: new Map() });
const convert = (record: Company) => proposeConversion(record, [alone(record)], setting);
const converted = async (record: Company) => (await convert(record)).record as Company;
const who = (record: Company, power = loan, at = now): string =>
  signersIn(inputFor(record, { power, reais: 900, at }));
const openReadings = async (party: Party) =>
  (await openDoubts(party, setting)).filter(
    ({ code }) => code !== 'acts_unnamed' && code !== 'grant_unbounded',
  );
const warningsOf = async (record: Company) =>
  [...companyWarnings(record, setting.now), ...(await openReadings(alone(record)))].map(({ code }) => code);

const [A, B, C] = [
  director('A', { title: 'Presidente' }),
  director('B', { title: 'Financeiro' }),
  director('C'),
];
const partners = [director('S', { role: 'sócio', weight: 70 }), director('T', { role: 'sócio', weight: 30 })];
const [one, two] = [rule('*', { diretor: 1 }), rule('*', { diretor: 2 })];
const ceiling = { ...two, above: '100.00', prevails: true };
const byA = paper('p', { issued: '2026-01-10', grantedBy: [cpfOf('A')] });
const borrows = rule(loan, { procurador: 1 }, { instrument: 'p' });
const board = { needs: ['conselho'] };

describe('two readings', () => {
  it.each<[string, Company, string, string]>([
    [
      'a ceiling permits an excepted act',
      company([A, B], [{ ...one, exceptPowers: [loan] }, ceiling]),
      'A+B',
      'no_quorum',
    ],
    [
      'a consent signs alone',
      company([A, ...partners], [one, rule(loan, { sócio: { weight: 'majority' } }, { prevails: true })]),
      'S',
      'A+S',
    ],
    [
      'the president signs large amounts alone',
      company([A, B, C], [two, { ...ceiling, signers: [{ Presidente: 1 }] }]),
      'A',
      'A+B A+C',
    ],
    [
      'a clause by titles is bypassed',
      company([A, B, C], [two, rule(loan, { Presidente: 1, Financeiro: 1 })]),
      'A+B A+C B+C',
      'A+B',
    ],
    [
      'a clause for another role is bypassed',
      company([A, ...partners], [one, rule(loan, { sócio: 'all' })]),
      'A S+T',
      'A+S+T',
    ],
    [
      'an approval is bypassed',
      company([A, B], [two, rule(loan, { diretor: 1 }, board)]),
      'A+B',
      'undetermined',
    ],
    [
      'partners bypass an approval',
      company(
        [A, ...partners],
        [{ ...one, ...board }, rule(loan, { diretor: 1 }, board), rule('*', { sócio: 2 })],
      ),
      'S+T',
      'undetermined',
    ],
    [
      'one of two joint signers names herself',
      company(
        [A, B, attorney('A', 'p')],
        [two, rule('grant_power_of_attorney', { diretor: 1 }, { prevails: false }), borrows],
        byA,
      ),
      'A',
      'A+B',
    ],
  ])('%s: it is a doubt, until converted or confirmed', async (_, record, today, stricter) => {
    const [proposal, open] = [await converted(record), await openReadings(alone(record))];
    expect([who(record), who(proposal)]).toEqual([today, stricter]);
    expect(open).toMatchObject([{ code: 'two_readings' }]);
    const inDoubt = inputFor(record, { power: loan, reais: 900, doubts: {} });
    const byBoth = [record, proposal].map((one) => inputFor(one, { power: loan, reais: 900 }));
    for (const set of decideUnhashed(inDoubt).verdict === 'quorum'
      ? decideUnhashed(inDoubt).coalitions.minimal
      : [])
      expect(byBoth.map((input) => checkSigners(input, set))).toEqual([true, true]);
    expect(signersIn(inDoubt)).not.toBe(today);
    expect(await warningsOf(proposal)).toEqual([]);

    const confirmed = { ...record, confirmedReadings: open.map(({ confirmation }) => confirmation) };
    expect(await warningsOf(confirmed)).toEqual([]);
    const amended = {
      ...confirmed,
      rules: [...(record.rules ?? []), rule('open_account', { diretor: 1 }, { prevails: false })],
    };
    expect(await warningsOf(amended)).toEqual(['two_readings']);
  });

  const aurora = companySchema.parse(
    parse(readFileSync('examples/mandates/aurora.yaml', 'utf8')).companies[0],
  );
  const byBoth = { ...byA, grantedBy: [cpfOf('A'), cpfOf('B')] };

  it.each<[string, Company]>([
    ['the example company', aurora],
    ['a restatement', company([A, B], [two, rule(loan, { diretor: 2 })])],
    ['an easier way', company([A, B], [two, rule('open_account', { Financeiro: 1 })])],
    ['a ceiling', company([A, B], [one, ceiling])],
    ['an approval above an amount', company([A, B], [two, { ...two, above: '100.00', ...board }])],
    [
      'a template',
      company(
        [A, B, C],
        [
          {
            power: '*',
            template: 'isoladamente-exceto',
            with: { administradores: 'diretor', excecoes: [guarantee] },
          },
        ],
      ),
    ],
    [
      'a procuração in two bands',
      company(
        [A, B, attorney('P', 'p')],
        [
          two,
          { ...borrows, upTo: '100.00' },
          { ...borrows, upTo: '900.00', signers: [{ procurador: 1, diretor: 1 }] },
        ],
        byBoth,
      ),
    ],
  ])('%s converts with no difference, and draws no warning', async (_, record) => {
    const { record: proposal, compared, unconverted } = await convert(record);
    expect(proposal?.rules?.filter(isInferred)).toEqual([]);
    expect([compared[0]?.changes.acts, unconverted, await warningsOf(record)]).toEqual([[], [], []]);
  });
});

describe('a proposal', () => {
  it("moves a procuração's acts and ceiling to the instrument, and does not vouch for its grantors", async () => {
    const record = company([A, attorney('P', 'p')], [one, { ...borrows, upTo: '900.00' }], paper('p'));
    const { record: proposal, compared } = await convert(record);
    expect(proposal?.instruments).toEqual([paper('p', { powers: [loan], upTo: '900.00' })]);
    expect(compared[0]?.changes.needsReview).toEqual([cpfOf('P')]);
  });

  it('counts a managing partner among all partners, but is refused if she would start to sign alone', async () => {
    const people = [director('A', { role: 'sócia-administradora' }), director('S', { role: 'sócio' })];
    const rules = [rule('*', { 'sócio-administrador': 1 }), rule(loan, { sócio: 'all' }, { prevails: true })];
    expect(who(await converted(company(people, rules)))).toBe('A+S');
    expect(await convert(company(people, [rule('*', { sócio: 1 })]))).toMatchObject({
      record: null,
      unconverted: [{ code: 'adds_signers' }],
    });
  });

  it('changes no past day, and a later amendment still does', async () => {
    const dated: Partial<MandateRule> = { from: '2026-01-01' };
    const first = company([A, B], [{ ...one, ...dated }]);
    const second = company(
      [A, B, attorney('P', 'p')],
      [{ ...one, ...dated }, rule(loan, { Presidente: 1, Financeiro: 1 }, dated), borrows],
      byA,
    );
    const third = await converted(second);
    const amended = {
      ...third,
      instruments: [
        ...(third.instruments ?? []),
        paper('ata', { kind: 'ata', issued: '2026-06-01', replacesRules: ['regra-1'] }),
      ],
    };
    expect(who(third)).toBe('A+B');

    for (const base of [undatedPart(first, true), first, second]) {
      expect(who(companyAsKnown(base, [second, third]))).toBe('A B P');
      expect(who(companyAsKnown(base, [second, third, amended]), loan, '2026-05-01T12:00:00Z')).toBe('A B P');
      expect(who(companyAsKnown(base, [second, third, amended]))).toBe('P A+B');
    }
  });

  it('leaves the past of a sub-delegate sem reserva alone', async () => {
    const transfer = paper('s', {
      kind: 'substabelecimento',
      issued: '2026-02-01',
      delegatedFrom: 'p',
      withoutReserve: true,
    });
    const people = [A, attorney('P', 'p'), attorney('S', 's', { delegatedBy: { cpf: cpfOf('P') } })];
    const record = company(people, [one, borrows], byA, transfer);
    expect(who(companyAsKnown(record, [await converted(record)]))).toBe('A S');
  });

  const setsOf = (
    input: QuorumInput,
    act: QuorumInput['act'],
    at: string,
    holds: boolean | null,
  ): string[][] => {
    const facts = input.facts?.map((fact) => (fact.id.includes('conselho') ? { ...fact, holds } : fact));
    const { verdict, coalitions } = decideUnhashed({ ...caseFor(input, act, at), facts, limit: 1_000 });
    return verdict === 'quorum' ? coalitions.minimal : [];
  };
  const notIn = (sets: string[][], others: string[][]): string[][] =>
    sets.filter((set) => !others.some((other) => other.every((id) => set.includes(id))));

  it('adds no set, lists every set that it removes, and leaves the past alone, on random records', {
    tags: ['slow'],
    timeout: 1_200_000,
  }, async () => {
    // In the record of seed 180, the conversion divides a rule by date.
    const seeds = new Set([...Array(times(6, 400)).keys(), 180]);
    let proposals = 0;

    for (const seed of seeds) {
      const { record, party } = signersCase(seed);
      const { record: proposal, compared } = await proposeConversion(record, [party], setting);
      if (!proposal) continue;
      proposals += 1;

      const [before, after, past] = [record, proposal, companyAsKnown(record, [proposal])].map((version) =>
        inputOf(party, setting, version),
      ) as [QuorumInput, QuorumInput, QuorumInput];
      const hasManagingPartner = record.people?.some(({ role }) => role === 'sócia-administradora');
      const [at, holds] = [seed % 2 ? now : '2027-03-01T12:00:00Z', [true, null, false][seed % 3] ?? null];

      for (const act of acts) {
        const [old, next] = [setsOf(before, act, at, holds), setsOf(after, act, at, holds)];
        const cents = act.amountCents;
        const rows = (compared[0]?.changes.acts ?? [])
          .filter((row) => row.powers.includes(act.power))
          .filter(({ amount }) =>
            cents === null ? !amount : amount && amount.from <= cents && cents <= (amount.upTo ?? Infinity),
          );

        const label = `seed ${seed}, ${act.power}, ${cents}`;
        const settled = hasManagingPartner ? rows.flatMap(({ gained }) => gained) : [];
        expect.soft(notIn(next, [...old, ...settled]), label).toEqual([]);
        expect
          .soft(
            rows.flatMap(({ lost }) => lost),
            label,
          )
          .toEqual(expect.arrayContaining(notIn(old, next)));
        expect.soft(setsOf(past, act, at, holds), label).toEqual(old);
      }
    }
    expect(proposals).toBeGreaterThan(seeds.size * 0.8);
  });
});

describe('a later instrument', () => {
  const contract = (id: string, issued: string, more = {}) =>
    paper(id, { kind: 'contrato_social', issued, ...more });
  const minutes = [
    paper('a1', { kind: 'ata', issued: '2024-04-01' }),
    paper('a2', { kind: 'ata', issued: '2026-04-01' }),
  ];
  const anyDirector: MandateRule = { power: '*', allow: [{ diretor: 1 }] };
  const named = async (party: Party) =>
    (await openReadings(party)).map(({ code, field }) => `${code} ${field}`);

  it('seems to replace an officer who stays until a successor is elected, but not one whose term runs', async () => {
    const boardUntil = (until: string) =>
      alone(
        company(
          [
            director('A', { instrument: 'a1', until, afterTerm: 'stays' }),
            director('B', { instrument: 'a2' }),
          ],
          [anyDirector],
          ...minutes,
        ),
      );
    expect(await named(boardUntil('2026-03-31'))).toEqual(['seems_replaced people[0]']);
    expect(await named(boardUntil('2027-03-31'))).toEqual([]);
  });

  it('seems to replace whoever a consolidation leaves out', async () => {
    const people = [director('C', { instrument: 'c2' }), director('A', { instrument: 'c3' })];
    const replacing = (...replaces: string[]) =>
      alone(
        company(
          people,
          [one],
          contract('c1', '2022-01-01'),
          contract('c2', '2023-01-01'),
          contract('c3', '2026-01-01', { replaces }),
        ),
      );
    expect(await named(replacing('c1'))).toEqual(['seems_replaced people[0]']);
    expect(await named(replacing('c1', 'c2'))).toEqual([]);
  });

  it("of the head office seems to replace a branch's copy of a rule, in either spelling", async () => {
    const head = company(
      [A, B],
      [
        { ...one, id: 'geral' },
        { ...two, instrument: 'c2' },
      ],
      contract('c2', '2026-01-01', { replacesRules: ['geral'] }),
    );
    const own = {
      content: company([A, B], [anyDirector]),
      version: 1,
      headOffice: { content: head, version: 1 },
    };
    expect(await named({ own, holdings: new Map() })).toEqual(['seems_replaced rules[0]']);
  });
});
