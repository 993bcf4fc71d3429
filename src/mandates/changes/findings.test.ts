import { expect, it } from 'vitest';
import { companyWithAttorneys } from '../../../test/mandates/many-attorneys.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { companySchema } from '../model/schema.ts';
import { endedTermFindings, endingFindings, lintFindings, withActsAndDay } from './findings.ts';

const now = new Date('2026-06-15T12:00:00Z');
const loan = 'sign_credit_contract';

const versionOf = (record: object) => {
  const company = companySchema.parse(record);
  const mandate = mandateAsWritten({ content: company, version: 0 });
  return { company, mandate, input: caseOf(mandate, now.toISOString(), openIds()) };
};

const warningsOf = async (after: object, before?: object) => {
  const versions = { before: before ? versionOf(before) : null, after: versionOf(after) };
  const { company } = versions.after;
  const found = [
    ...(await endingFindings(versions, '', [loan, 'open_account'])),
    ...(await lintFindings(versions, '', String)),
  ];
  return withActsAndDay(company, [...found, ...endedTermFindings(company, found, now)], now).filter(
    ({ severity }) => severity !== 'info',
  );
};

const inOfficeUntil = (until: string) => {
  const company = companyWithAttorneys(0, now);
  return {
    ...company,
    people: company.people.map((one) => ({ ...one, until })),
    rules: [{ power: loan, signers: [{ diretor: 2 }] }],
  };
};

it('does not warn of a procuração that ends while the officers can still sign', async () => {
  const rules = [
    { power: '*', exceptPowers: ['sell_real_estate'], signers: [{ diretor: 2 }] },
    { power: '*', instrument: 'procuracao-0', signers: [{ procurador: 1 }] },
  ];
  expect(await warningsOf({ ...companyWithAttorneys(1, now), rules })).toEqual([]);
});

it('names the acts and the day of a loss of quorum, for the change that introduces it', async () => {
  const company = inOfficeUntil('2026-07-31');

  expect(await warningsOf(company)).toMatchObject([
    { code: 'quorum_ends', powers: expect.arrayContaining([loan]), day: '2026-07-31' },
  ]);
  expect(await warningsOf({ ...company, name: 'Outra S.A.' }, company)).toEqual([]);
});

it('says that the term of office has ended', async () => {
  expect((await warningsOf(inOfficeUntil('2025-12-31'))).at(-1)).toMatchObject({
    code: 'term_ended',
    powers: [loan],
    day: '2025-12-31',
  });
});
