import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/document-numbers.ts';
import { checkEntry } from '../model/check.ts';
import { mandateOf } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import type { Company } from '../model/schema.ts';
import { grantFindings } from './grant-findings.ts';

const [ana, bia, rita] = [cpfNumber(1), cpfNumber(2), cpfNumber(3)];

const companyWith = (paper: object): Company =>
  checkEntry('companies', {
    cnpj: cnpjNumber(1),
    name: 'Aurora',
    instruments: [{ id: 'p', kind: 'procuracao', issued: '2026-01-10', powers: ['open_account'], ...paper }],
    people: [
      { cpf: ana, name: 'Ana', role: 'diretor' },
      { cpf: bia, name: 'Bia', role: 'diretor' },
      { cpf: rita, name: 'Rita', role: 'procurador', instrument: 'p' },
    ],
    rules: [{ power: '*', signers: [{ diretor: 2 }] }],
  }).entry?.content as Company;

const codesOf = async (before: Company | null, after: Company): Promise<string[]> => {
  const idOf = openIds();
  const input = caseOf(mandateOf({ content: after, version: 1 }), '2026-06-15T12:00:00Z', idOf);
  return (await grantFindings({ before, after }, { caller: '', input, idOf })).map(({ code }) => code);
};

it.each<[object, string[]]>([
  [{ until: '2027-01-10', grantedBy: [ana, bia] }, []],
  [{ grantedBy: [ana, bia] }, ['grant_open_ended']],
  [{ until: '2027-01-10', grantedBy: [ana] }, ['grantors_insufficient']],
  [{ until: '2027-01-10', grantedBy: [ana, cpfNumber(9)] }, ['grantors_insufficient']],
  [{ until: '2027-01-10' }, ['grantors_missing']],
  [{ until: '2027-01-10', grantedBy: [ana, bia], powers: undefined }, ['grant_unbounded']],
  [{ powers: [] }, []],
])('tells the approver about a new procuração with %j', async (paper, codes) => {
  expect(await codesOf(null, companyWith(paper))).toEqual(codes);
});

it('says nothing about a procuração that is already on record', async () => {
  const company = companyWith({ powers: undefined });
  expect(await codesOf(company, company)).toEqual([]);
});

it('tells the approver when a change removes the acts of a procuração', async () => {
  expect(await codesOf(companyWith({}), companyWith({ powers: undefined }))).toEqual(['grant_unbounded']);
});
