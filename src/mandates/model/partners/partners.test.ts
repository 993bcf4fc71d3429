import { describe, expect, it } from 'vitest';
import { editsOf } from '../../../../test/mandates/mistakes.ts';
import {
  attorney,
  company,
  cpfOf,
  director,
  inputFor,
  now,
  type Order,
  paper,
  rule,
  signersIn,
} from '../../../../test/mandates/records.ts';
import { cnpjNumber } from '../../../../test/services/builders/document-numbers.ts';
import { checkEntry } from '../check.ts';
import { doubtsOf } from '../doubts/find-doubts.ts';
import type { Company, MandateRule, Representative } from '../schema.ts';
import { companyWarnings } from '../warnings.ts';

const power = 'sign_guarantee';
const signers = (record: Company, more: Partial<Order> = {}) =>
  signersIn(inputFor(record, { power, ...more }));
const partner = (name: string, weight?: number, more: Partial<Representative> = {}) =>
  director(name, { role: 'sócio', ...(weight && { weight }), ...more });
const [left, entered] = [{ until: '2026-03-31' }, { from: '2026-04-01' }];
const allPartners: MandateRule = { power: '*', allow: [{ sócio: 'all' }] };
const [A, B, C] = [partner('A', 50), partner('B', 30), partner('C', 20, left)];
const codesOf = (content: Company): string[] =>
  [
    ...companyWarnings(content, new Date(now)),
    ...doubtsOf({ content, version: 1 }).filter(({ code }) => code !== 'acts_unnamed'),
  ].map(({ code }) => code);

describe.each([
  ['allow', allPartners],
  ['signers', rule('*', { sócio: 'all' })],
])('all partners, written with %s', (_, clause) => {
  it.each<[string, Representative[], string, string[]]>([
    ['one left, and nobody holds her quotas', [A, B, C], 'undetermined', ['quotas_unassigned']],
    [
      'the one who left was a sócio-administrador',
      [A, B, { ...C, role: 'sócio-administrador' }],
      'undetermined',
      expect.arrayContaining(['quotas_unassigned']),
    ],
    ['a buyer holds them', [A, B, C, partner('N', 20, entered)], 'A+B+N', []],
    ['the buyer entered on her last day', [A, B, C, partner('N', 20, { from: left.until })], 'A+B+N', []],
    [
      'one of two heirs is entered',
      [A, B, C, partner('N', 10, entered)],
      'undetermined',
      ['quotas_unassigned'],
    ],
    ['another partner took them', [A, { ...B, ...left }, partner('B', 50, entered), C], 'A+B', []],
    [
      'they went to a role that the rule does not count',
      [A, B, C, partner('N', 20, { ...entered, role: 'espólio' })],
      'A+B',
      ['partner_left'],
    ],
    [
      'the record has no quotas',
      [partner('A'), partner('B'), partner('C', 0, left)],
      'A+B',
      ['partner_left'],
    ],
  ])('when %s', (_, people, expected, codes) => {
    const record = company(people, [clause]);
    expect([signers(record), codesOf(record)]).toEqual([expected, codes]);
  });

  it('sign again once the warning is followed, if their weights were raised in place', () => {
    const people = [A, partner('B', 50), C];
    const [warning] = companyWarnings(company(people, [clause]), new Date(now));
    expect(warning?.message).toContain('"from: 2026-04-01" and the sum of their weights as "capital"');

    const amended = company(
      people,
      [clause],
      paper('a', { kind: 'contrato_social', ...entered, capital: 100 }),
    );
    expect([signers(amended), codesOf(amended)]).toEqual(['A+B', []]);
  });

  it('no longer count her from the day of a capital reduction that covers her quotas', () => {
    const reduced = (capital: number) =>
      company([A, B, C], [clause], paper('r', { kind: 'ata', issued: '2026-06-01', capital }));

    expect([signers(reduced(80)), codesOf(reduced(80))]).toEqual(['A+B', []]);
    expect(signers(reduced(80), { at: '2026-05-31T15:00:00Z' })).toBe('undetermined');
    expect(signers(reduced(90))).toBe('undetermined');
  });
});

it('a majority counts each departed partner, until their own quotas are reassigned', () => {
  const people = [A, B, partner('D', 5), C, partner('E', 15, left)];
  const majority = (...more: Representative[]) =>
    signers(company([...people, ...more], [{ power: '*', allow: [{ sócio: 'majority' }] }]));

  expect(majority()).toBe('A+B+D');
  expect(majority(partner('N', 20, entered))).toBe('A+B+D A+B+N A+D+N B+D+N');
});

it('the remaining partners cannot avoid the review by naming an attorney', () => {
  const granted = (issued: string, by: string) =>
    company(
      [A, B, C, attorney('P', 'p')],
      [
        { ...allPartners, delegable: true },
        { power: 'grant_power_of_attorney', allow: [{ sócio: 1 }] },
      ],
      paper('p', { issued, powers: [power], grantedBy: [...by].map(cpfOf) }),
    );

  expect(signers(granted('2026-05-01', 'AB'))).toBe('undetermined');
  expect(signers(granted('2026-03-01', 'ABC'))).toBe('P');
});

it("deleting a partner's entry is a doubt, unless the others now hold her quotas", () => {
  const before = company([A, B, partner('C', 20)], [allPartners]);
  const codes = (...people: Representative[]) =>
    editsOf(before, { ...before, people }).map(({ code }) => code);

  expect(codes(A, B)).toEqual(['partner_removed']);
  expect(codes(A, partner('B', 50))).toEqual([]);
});

describe('a holding that is a partner', () => {
  const anyDirector: MandateRule = { power: '*', allow: [{ diretor: 1 }] };
  const seat = { cnpj: cnpjNumber(2), name: 'Holding', role: 'sócio', weight: 70 };
  const holdingOf = (...parts: Parameters<typeof company>) => ({
    holding: { ...company(...parts), cnpj: seat.cnpj },
  });
  const ofA = holdingOf([director('A')], [anyDirector]);

  it('shares its signer with another partner, but not in a number, among officers or with `signers`', () => {
    const asOfficers = [director('A'), { ...seat, role: 'diretor' }];

    expect(signers(company([A, seat], [allPartners]), ofA)).toBe('A');
    expect(signers(company([A, seat], [{ power: '*', allow: [{ sócio: 2 }] }]), ofA)).toBe('no_quorum');
    expect(signers(company(asOfficers, [{ power: '*', allow: [{ diretor: 'all' }] }]), ofA)).toBe(
      'no_quorum',
    );
    expect(signers(company([A, seat], [rule('*', { sócio: 'all' })]), ofA)).toBe('no_quorum');
  });

  it('adds no field to the engine input if nobody signs for two partners', () => {
    expect(JSON.stringify(inputFor(company([B, seat], [allPartners]), { power, ...ofA }))).not.toContain(
      'sharesSigners',
    );
  });

  const ban: MandateRule = { power, forbid: true };
  const consent: MandateRule = { power, require: [{ sócio: 'all' }] };
  const subsidiary = (...rules: MandateRule[]) =>
    company(
      [director('D'), director('R', { role: 'representante' }), { ...seat, onlyConsents: true }],
      [anyDirector, ...rules],
    );

  it('consents despite its own ban, also where the clause names it or says who signs for it', () => {
    const banned = holdingOf([director('H')], [anyDirector, ban]);
    const through: MandateRule = { power: '*', for: seat.cnpj, allow: [{ representante: 1 }] };

    expect(signers(subsidiary({ power, require: [{ mandatory: [seat.cnpj] }] }), banned)).toBe('D+H');
    expect(signers(subsidiary(consent, allPartners), banned)).toBe('D+H');
    expect(signers(subsidiary(consent, allPartners, through), banned)).toBe('D+R');
  });

  it("does not consent through an attorney or an approval that is for the holding's own guarantees", () => {
    const byAttorney = holdingOf(
      [attorney('P', 'p')],
      [{ power: '*', allow: [{ procurador: 1 }] }],
      paper('p', { powers: [power] }),
    );
    const { holding } = holdingOf(
      [director('H')],
      [anyDirector, { power: '*', forbid: true, unless: ['ata'] }],
    );

    expect(signers(subsidiary(consent), byAttorney)).toBe('no_quorum');
    expect(
      signers(subsidiary(consent), {
        holding: { ...holding, approvals: [{ fact: 'ata', powers: [power] }] },
      }),
    ).toBe('undetermined');
  });

  it('is the only kind of entry that may say that it only consents', () => {
    expect(checkEntry('companies', company([{ ...A, onlyConsents: true }], [])).issues).toMatchObject([
      { code: 'only_for_holding' },
    ]);
  });
});
