// @module-tag slow
import { expect, test } from 'vitest';
import { ruleAdvice } from '../../../src/mandates/changes/rule-advice.ts';
import { fieldOf } from '../../../src/mandates/file/read.ts';
import { checkEntry } from '../../../src/mandates/model/check.ts';
import { doubtsOf } from '../../../src/mandates/model/doubts/find-doubts.ts';
import { mandateAsWritten } from '../../../src/mandates/model/powers.ts';
import type { Company } from '../../../src/mandates/model/schema.ts';
import { companyWarnings } from '../../../src/mandates/model/warnings.ts';
import { decideUnhashed } from '../../../src/quorum/quorum.ts';
import { cnpjNumber } from '../../services/builders/document-numbers.ts';
import { cpfOf, inputFor, now, type Order } from '../records.ts';
import { presentationFor, wordCount } from '../refusals/present.ts';
import { answerOf, orderOf, readCases } from './cases.ts';
import { decideWithFurtherAct } from './further-act.ts';

type Expected = Record<string, string>;
type Related = Pick<Order, 'headOffice' | 'holding' | 'doubts'>;
type EdgeCase = Partial<Company> &
  Related & { papers: string; expected?: Expected; advice?: string[]; refused?: string };

/** Completes a record in which letters stand for people. */
const recordOf = (fields: Partial<Company>, cnpj = cnpjNumber(1)): Company => {
  const people = fields.people?.map((entry) => ({ ...entry, name: `${entry.cpf ?? 'Holding'} Prado` }));
  const text = JSON.stringify({ ...fields, people, cnpj, name: 'Aurora' });
  return JSON.parse(text.replaceAll('HOLDING', cnpjNumber(2)).replaceAll(/(?<=")[A-Z](?=")/g, cpfOf));
};

const names = Object.fromEntries(
  [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'].map((letter) => [letter, `${letter} de Almeida Prado`]),
);

/** Checks that a refusal's first sentence is short and says what is missing, unless nobody at all may sign the act. */
const expectClearRefusal = (record: Company, order: Order): void => {
  const { verdict, headline } = presentationFor(record, order, { names });
  if (verdict === 'quorum') return;

  expect(wordCount(headline), headline).toBeLessThanOrEqual(35);
  expect(headline).toMatch(
    /Almeida Prado|exige .+, e |autoriza .+ só até|falta registrar |proíbe este ato|^Nenhuma regra|regra em texto/,
  );
};

const answerFor = async (record: Company, label: string, related: Related): Promise<string | undefined> => {
  const { furtherAct, ...order } = { ...orderOf(label), ...related };
  for (const power of [order.power, furtherAct ?? []].flat()) expectClearRefusal(record, { ...order, power });

  if (furtherAct) {
    const { verdict, sets } = await decideWithFurtherAct(record, order, furtherAct);
    return answerOf(verdict, sets);
  }

  const { verdict, coalitions } = decideUnhashed(inputFor(record, order));
  return answerOf(verdict, coalitions.minimal);
};

const answersFor = async (record: Company, expected: Expected, related: Related = {}) => {
  const answers = Object.keys(expected).map(async (label) => [
    label,
    await answerFor(record, label, related),
  ]);
  return Object.fromEntries(await Promise.all(answers));
};

/** The answers that differ while a record does not say that its general powers include guarantees or real estate. */
const withUnnamedActs: Record<string, Expected> = {
  'Empresa 15': { secured: '?' },
  'Empresa 16': { secured: '?' },
  'Empresa 28': { aval: '?', secured: '?' },
  'Empresa 34': { sale: '?', secured: '?' },
};

test.each(readCases<{ company: Company; expected: Expected }>('companies.yaml'))(
  '$company.name has the signers of its papers',
  async ({ company, expected }) => {
    const initialOf = (cpf: string): string =>
      company.people?.find((entry) => entry.cpf === cpf)?.name.normalize('NFD')[0] ?? '';
    const record = recordOf(JSON.parse(JSON.stringify(company).replaceAll(/\b\d{11}\b/g, initialOf)));
    expect(await answersFor(record, expected)).toEqual(expected);

    const doubts = doubtsOf({ content: record, version: 1 }).map(({ code }) => code);
    const waiting = withUnnamedActs[company.name];
    expect(doubts).toEqual(waiting ? ['acts_unnamed'] : []);
    expect(await answersFor(record, expected, { doubts: {} })).toEqual({ ...expected, ...waiting });
  },
);

test.each(readCases<EdgeCase>('edge-cases.yaml'))('$papers', async (edgeCase) => {
  const { papers: _, expected = {}, advice = [], refused, headOffice, holding, ...fields } = edgeCase;
  const company = recordOf(fields);
  const issues = checkEntry('companies', company).issues.map(
    ({ path, message }) => `${fieldOf(path)}: ${message}`,
  );
  expect(issues).toEqual(refused ? [expect.stringContaining(refused)] : []);
  if (refused) return;

  const related = {
    headOffice: headOffice && recordOf(headOffice),
    holding: holding && recordOf(holding, cnpjNumber(2)),
  };
  expect(await answersFor(company, expected, related)).toEqual(expected);

  const [after, at] = [
    { company, mandate: mandateAsWritten({ content: company, version: 1 }) },
    new Date(now),
  ];
  const warnings = companyWarnings(company, at).map(({ code, path }) => ({ code, field: fieldOf(path) }));
  const doubts = doubtsOf({ content: company, version: 1 })
    .filter(({ code }) => code !== 'acts_unnamed')
    .map(({ code, path }) => ({ code, field: fieldOf(path) }));
  const findings = [...doubts, ...warnings, ...(await ruleAdvice({ before: null, after }, '', at))];
  expect(findings.map(({ code, field }) => `${code} ${field}`)).toEqual(advice);
  if (advice.length > 0) expect(await ruleAdvice({ before: after, after }, '', at)).toEqual([]);
});
