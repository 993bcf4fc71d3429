import { describe, expect, it } from 'vitest';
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
} from '../../../../test/mandates/records.ts';
import { assuming } from '../../analysis/conditions.ts';
import type { Company, Instrument, MandateRule, Representative } from '../schema.ts';
import { companyWarnings } from '../warnings.ts';

const power = 'operate_account';
const signers = (record: Company): string => signersIn(inputFor(record, { power }));
const anyDirector = rule('*', { diretor: 1 });
const anyHolder = rule('*', { procurador: 1 }, { instrument: 'p' });

describe('a procuração from a former director', () => {
  const left = { until: '2026-04-27' };
  const granted = (
    term: Partial<Representative>,
    more: Partial<Instrument> = {},
    rules = [anyDirector, anyHolder],
  ) =>
    company(
      [director('A', term), director('B'), attorney('P', 'p')],
      rules,
      paper('p', { issued: '2026-06-01', grantedBy: [cpfOf('A')], ...more }),
      paper('q'),
    );

  it.each<[string, Company]>([
    ['her term had ended', granted(left)],
    ['she had been removed', granted({ revokedAt: '2026-04-27T12:00:00.000Z' })],
    ['she was an attorney', granted({ ...left, role: 'procurador', instrument: 'q' })],
    ['the other grantor is not on record', granted(left, { grantedBy: [cpfOf('A'), cpfOf('Z')] })],
    ['no rule says who grants one', granted(left, {}, [{ ...anyDirector, power }, anyHolder])],
    [
      'its rule names him',
      granted(left, {}, [anyDirector, { ...anyHolder, signers: [{ mandatory: [cpfOf('P')] }] }]),
    ],
  ])('makes its holder uncertain if %s', (_, record) => {
    expect(signers(record)).toBe('B');
    expect(signersIn(assuming(inputFor(record, { power })))).toBe('B P');
  });

  it.each<[string, Company]>([
    ['she granted it on her last day', granted(left, { issued: left.until })],
    ['she stayed in office', granted({ ...left, afterTerm: 'stays', afterTermUntil: '2026-06-02' })],
    ['it is undated', granted(left, { issued: undefined })],
    [
      'it is older than her term on record',
      granted({ ...left, from: '2026-02-01' }, { issued: '2026-01-01' }),
    ],
    ['the other grantor sufficed', granted(left, { grantedBy: [cpfOf('A'), cpfOf('B')] })],
    ['its grantors are confirmed', granted(left, { grantorsConfirmed: true })],
  ])('counts if %s', (_, record) => {
    expect(signers(record)).toBe('B P');
  });
});

describe('"vedado substabelecer"', () => {
  const ban: MandateRule = {
    instrument: 'p',
    power: ['grant_power_of_attorney'],
    forbid: true,
    binds: 'holders',
  };
  const delegated = (
    own: Partial<MandateRule>,
    holder: Partial<Representative> = {},
    more: Partial<Instrument> = {},
  ) =>
    company(
      [
        director('A'),
        attorney('P', 'p'),
        attorney('S', 's', { delegatedBy: { cpf: cpfOf('P') }, ...holder }),
      ],
      [anyDirector, anyHolder, { ...ban, ...own }],
      paper('p'),
      paper('s', { kind: 'substabelecimento', delegatedFrom: 'p', issued: '2026-03-01', ...more }),
    );
  const consented = (more: object): Company => ({
    ...delegated({ unless: ['anuencia'] }),
    approvals: [{ fact: 'anuencia', ...more }],
  });

  it.each<[string, Company, string]>([
    ['of a substabelecimento', delegated({}), 'A P'],
    ['without an instrument', delegated({}, { instrument: undefined }), 'A P'],
    ['without a delegator', delegated({}, { delegatedBy: undefined }), 'A P'],
    ['whomever the clause binds', delegated({ binds: undefined }), 'A P'],
    ['sem reserva', delegated({}, {}, { withoutReserve: true }), 'A'],
    ['if consent was refused', consented({ holds: false }), 'A P'],
    ['if consent had ended', consented({ until: '2026-02-01' }), 'A P'],
  ])('keeps out a sub-delegate %s, with a warning', (_, record, expected) => {
    expect(signers(record)).toBe(expected);
    expect(companyWarnings(record, new Date(now)).map(({ code }) => code)).toContain('delegation_forbidden');
  });

  it.each<[string, Company]>([
    ["is in the sub-delegate's own paper", delegated({ instrument: 's' })],
    ['had ended', delegated({ until: '2026-02-01' })],
    ['is lifted by consent', consented({})],
  ])('changes nothing if it %s', (_, record) => {
    expect(signers(record)).toBe('A P S');
  });
});

it.each<[string, MandateRule[]]>([
  ['allow', [{ power: '*', allow: [{ diretor: 1 }], delegable: true }]],
  ['signers', [anyDirector, anyHolder]],
])('the holder of a forbidden procuração waits for a reviewer, who is told why: %s', (_, permissions) => {
  const record = company(
    [director('A'), attorney('P', 'p')],
    [...permissions, { power: 'grant_power_of_attorney', forbid: true }],
    paper('p', { issued: '2026-06-01', grantedBy: [cpfOf('A')], powers: [power] }),
  );
  expect(signers(record)).toBe('A');

  const members = inputFor(record, { power }).groups.flatMap((group) => group.members);
  const doubts = members.flatMap(({ reservations = [] }) =>
    reservations.filter(({ kind }) => kind === 'other'),
  );
  expect([...new Set(doubts.map(({ text }) => text))]).toEqual([expect.stringContaining('era vedado')]);
});
