import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { checkEntry } from '../model/check.ts';
import { doubtsOf } from '../model/doubts/find-doubts.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import type { Company } from '../model/schema.ts';
import { grantFindings } from './grant-findings.ts';

const [ana, bia, rita] = [cpfNumber(1), cpfNumber(2), cpfNumber(3)];

const powers = ['open_account', 'sign_credit_contract', 'sign_guarantee', 'sell_real_estate'];

const companyWith = (paper: object, ...own: object[]): Company =>
  checkEntry('companies', {
    cnpj: cnpjNumber(1),
    name: 'Aurora',
    instruments: [{ id: 'p', kind: 'procuracao', issued: '2026-01-10', powers: ['open_account'], ...paper }],
    people: [
      { cpf: ana, name: 'Ana', role: 'diretor' },
      { cpf: bia, name: 'Bia', role: 'diretor' },
      { cpf: rita, name: 'Rita', role: 'procurador', instrument: 'p' },
    ],
    rules: [
      { power: '*', signers: [{ diretor: 2 }] },
      ...own.map((rule) => ({ instrument: 'p', signers: [{ procurador: 1 }], ...rule })),
    ],
  }).entry?.content as Company;

const codesOf = async (before: Company | null, after: Company): Promise<string[]> => {
  const idOf = openIds();
  const input = caseOf(mandateAsWritten({ content: after, version: 1 }), '2026-06-15T12:00:00Z', idOf);
  return (await grantFindings({ before, after }, { caller: '', input, idOf })).map(({ code, power }) =>
    power ? `${code} ${power}` : code,
  );
};

it.each<[object, string[]]>([
  [{ until: '2027-01-10', grantedBy: [ana, bia] }, []],
  [{ grantedBy: [ana, bia] }, []],
  [{ until: '2027-01-10', grantedBy: [ana] }, ['grantors_insufficient']],
  [{ until: '2027-01-10', grantedBy: [ana, cpfNumber(9)] }, ['grantors_insufficient']],
  [{ until: '2027-01-10' }, ['grantors_missing']],
  [{ powers: [] }, []],
])('tells the approver about a new procuração with %j', async (paper, codes) => {
  expect(await codesOf(null, companyWith(paper))).toEqual(codes);
});

it('says nothing about a procuração that is already on record', async () => {
  const company = companyWith({ powers: undefined });
  expect(await codesOf(company, company)).toEqual([]);
});

const repeated = { power: 'open_account', upTo: '100.00' };
const both = ['open_account', 'issue_cheque'];

it.each<[object, object, string[]]>([
  [{ powers: both }, repeated, ['grant_act_uncovered issue_cheque']],
  [{ powers: both }, { power: '*', exceptPowers: ['issue_cheque'] }, ['grant_act_uncovered issue_cheque']],
  [{ upTo: '100.01' }, repeated, ['grant_amount_uncovered open_account']],
  [{ upTo: undefined }, repeated, ['grant_amount_uncovered open_account']],
  [{ powers: undefined }, repeated, ['grant_act_uncovered']],
  [{ upTo: '50.00' }, repeated, []],
  [{ powers: both, upTo: '900.00' }, { power: '*' }, []],
])('compares a procuração that is corrected to %j with its rule %j', async (correction, rule, codes) => {
  const before = companyWith({ upTo: '100.00' }, rule);
  const after = companyWith({ upTo: '100.00', ...correction }, rule);

  expect(await codesOf(before, after)).toEqual(codes);
  expect(await codesOf(after, after)).toEqual([]);
});

it('names the act that a new procuração grants and its rules omit', async () => {
  const after = companyWith({ until: '2027-01-10', grantedBy: [ana, bia], powers: both }, repeated);
  expect(await codesOf(null, after)).toEqual(['grant_act_uncovered issue_cheque']);
});

const general = { until: '2027-01-10', grantedBy: [ana, bia], powers: undefined };
const butSales = { power: '*', exceptPowers: ['sell_real_estate'] };
const noGuarantees = { power: 'sign_guarantee', signers: undefined, forbid: true, binds: 'holders' };

const doubtfulActs = (content: Company): string[] =>
  doubtsOf({ content, version: 1 })
    .filter(({ code }) => code === 'grant_unbounded')
    .flatMap(({ waits }) => waits.flatMap((wait) => (wait.kind === 'holders' && wait.powers) || []));

const [loans, mortgage] = [['sign_credit_contract', 'issue_credit_note'], 'encumber_real_estate'];

it.each<[object[], string[]]>([
  [[], [...loans, 'sign_guarantee', 'sell_real_estate', mortgage]],
  [[{ power: '*' }], [...loans, 'sign_guarantee', 'sell_real_estate', mortgage]],
  [
    [butSales, noGuarantees],
    [...loans, mortgage],
  ],
  [[butSales, noGuarantees, { power: ['sign_credit_contract', mortgage] }], []],
  [[{ power: '*', exceptPowers: [...powers.slice(1), mortgage] }], []],
])('the acts that need express powers are in doubt if the rules %j give them unnamed', (rules, acts) => {
  expect(doubtfulActs(companyWith(general, ...rules))).toEqual(acts);
});

it('takes the acts in "powers" as named', () => {
  expect(doubtfulActs(companyWith({ ...general, powers }, { power: '*' }))).toEqual([]);
});

const document = `sha256:${'a'.repeat(64)}`;

it.each<[object, string[]]>([
  [{ issued: '2026-02-28' }, ['grant_revoked']],
  [{ issued: '2026-03-01', document }, ['grant_revoked']],
  [{ issued: '2026-03-01' }, []],
])('compares a further procuração %j with the revocation of its holder', async (paper, codes) => {
  const before = companyWith({ document, revokedAt: '2026-03-01T00:00:00-03:00' });
  const { instruments = [], people = [] } = companyWith({
    until: '2027-01-10',
    grantedBy: [ana, bia],
    ...paper,
  });
  const after = {
    ...before,
    instruments: before.instruments?.concat(instruments.map((one) => ({ ...one, id: 'q' }))),
    people: [...people, { cpf: rita, name: 'Rita', role: 'procurador', instrument: 'q' }],
  };

  expect(await codesOf(before, after)).toEqual(codes);
  expect(await codesOf(after, after)).toEqual([]);
});
