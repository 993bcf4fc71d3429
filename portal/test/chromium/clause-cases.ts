import { expect, it } from 'vitest';
import type { CompanySigners, MandateCompany } from '../../../src/client/openapi.ts';
import { answerOf, orderOf, readCases } from '../../../test/mandates/clauses/cases.ts';
import { approve } from './companies.ts';
import {
  addClause,
  addGrant,
  addPerson,
  type Clause,
  chooseSeveral,
  edit,
  finishClauses,
  nameCompany,
  step,
} from './editor.ts';
import { as, go, page } from './fixture.ts';
import { send } from './papers.ts';

const cases = readCases<{ company: MandateCompany; expected: Record<string, string> }>('companies.yaml');

const [account, loans, guarantee, property] = [
  'Abrir conta',
  'Contratar empréstimos, inclusive por CCB',
  'Prestar garantia',
  'Alienar ou onerar imóvel',
];
const majority = 'mais da metade do capital';

type Seats = Record<string, string>;
const signs = (...who: Seats[]): Clause => ({ does: 'Diz quem assina', who });
const needs = (who: Seats, more: Partial<Clause>): Clause => ({
  does: 'Exige mais alguém',
  who: [who],
  ...more,
});
const waitsFor = (approval: string, more: Partial<Clause>): Clause => ({
  does: 'Exige aprovação',
  approval,
  ...more,
});
const noGuarantees: Clause = { does: 'Veda', acts: [guarantee] };

type Grant = { acts: string[]; upTo: string; by: string[]; jointly?: Seats };
type Entry = { number: number; clauses: Clause[]; grant?: Grant };

/** What the text of each case leads a clerk to choose. Only its people come from the case's record. */
const entries: Entry[] = [
  {
    number: 2,
    clauses: [
      signs({ administrador: '1' }),
      needs({ sócio: 'todos' }, { acts: [property, guarantee], approval: 'concordância do outro sócio' }),
    ],
  },
  {
    number: 6,
    clauses: [
      signs({ administrador: '1' }),
      needs({ sócio: majority }, { acts: [property], approval: 'anuência escrita' }),
      noGuarantees,
    ],
  },
  {
    number: 12,
    clauses: [
      { ...signs({ administrador: '2' }), byAttorney: true },
      needs({ sócio: 'todos' }, { acts: [guarantee, property], approval: 'autorização de todos os sócios' }),
    ],
    grant: {
      acts: [account, loans],
      upTo: '500.000',
      by: ['Antônia Rangel', 'Baltazar Góis'],
      jointly: { procurador: '1', administrador: '1' },
    },
  },
  {
    number: 15,
    clauses: [
      signs({ diretor: '2' }, { diretor: '1', procurador: '1' }),
      waitsFor('aprovação do Conselho', { acts: ['Alienar imóvel'], above: '1.000.000' }),
      noGuarantees,
    ],
  },
  {
    number: 24,
    clauses: [
      signs({ Presidente: '1', 'Diretora Financeira': '1' }),
      waitsFor('autorização da assembleia geral', { acts: [loans], above: '80.000' }),
      waitsFor('autorização da assembleia geral', { acts: [property] }),
      noGuarantees,
    ],
  },
  {
    number: 27,
    clauses: [
      signs({ administrador: '1' }),
      needs({ 'Grupo I': '1', 'Grupo II': '1' }, { acts: [loans, guarantee, property] }),
      needs({ sócio: '2/3' }, { above: '2.000.000', approval: 'anuência de dois terços' }),
      needs({ sócio: 'todos' }, { acts: [guarantee], approval: 'anuência de todos' }),
    ],
  },
  {
    number: 31,
    clauses: [
      { ...signs({ administrador: '1' }), byAttorney: true },
      needs({ administrador: '2' }, { above: '200.000', byAttorney: true }),
      needs({ administrador: '2' }, { acts: [property], byAttorney: true }),
      needs({ sócio: 'todos' }, { acts: [property], approval: 'concordância da quotista' }),
      noGuarantees,
    ],
    grant: { acts: [account, loans, guarantee, property], upTo: '5.000.000', by: ['Adolfo Marques'] },
  },
  {
    number: 32,
    clauses: [
      signs({ Tesoureiro: '1', Presidente: '1' }, { Tesoureiro: '1', 'Vice-Presidente': '1' }),
      needs({ Presidente: '1', Secretária: '1', Tesoureiro: '1' }, { above: '250.000' }),
      waitsFor('autorização da assembleia geral', { acts: [property] }),
      noGuarantees,
    ],
  },
  {
    number: 35,
    clauses: [
      signs({ administrador: '1' }),
      needs({ administrador: '2' }, { above: '50.000', upTo: '2.000.000' }),
      needs({ administrador: '3' }, { above: '2.000.000' }),
      needs({ Fundadora: '1' }, { acts: [property], approval: 'anuência da fundadora' }),
      needs({ sócio: 'todos' }, { acts: [guarantee] }),
    ],
  },
  {
    number: 37,
    clauses: [
      waitsFor('autorização do conselho de administração', { acts: ['Alienar imóvel', guarantee] }),
      signs({ diretor: '2' }),
      needs({ 'Diretora Financeira': '1' }, { acts: [loans] }),
      needs({ Presidente: '1' }, { acts: ['Onerar imóvel'] }),
      needs({ Presidente: '1' }, { above: '2.500.000' }),
      { ...signs({ diretor: '1' }), acts: [account] },
    ],
  },
];

const enter = async (
  { name, cnpj, people = [] }: MandateCompany,
  { clauses, grant }: Entry,
): Promise<void> => {
  await nameCompany(name, cnpj);
  if (grant) await addGrant(grant.acts);

  await step('Pessoas');
  for (const { name, cpf = '', role, title, weight, instrument } of people)
    await addPerson(
      { name, cpf, role, paper: grant && (instrument ? 2 : 1) },
      { ...(title && { Título: title }), ...(weight && { Quotas: String(weight) }) },
    );

  if (grant) {
    await step('Empresa');
    await edit('Procuração');
    await page.getByLabel('Data do documento').fill('01/06/2025');
    await page.getByLabel('Valor máximo').fill(grant.upTo);
    await chooseSeveral('Quem outorgou', grant.by);
  }

  await step('Cláusulas');
  for (const clause of clauses) await addClause(clause, grant && 1);
  if (grant?.jointly) await addClause(needs(grant.jointly, {}), 2);
  await finishClauses();
};

const verdicts = {
  quorum: 'quorum',
  needs_approval: 'undetermined',
  needs_review: 'undetermined',
  forbidden: 'no_quorum',
  nobody: 'no_quorum',
} as const;

/** Asks the panel of the company's page, and returns the answer that it got. */
const ask = async (label: string): Promise<string | undefined> => {
  const { power, reais, furtherAct } = orderOf(label);
  const wanted = [power, reais && reais * 100, furtherAct && 'real_estate'].join();
  const response = page.waitForResponse((one) => {
    const { searchParams } = new URL(one.url());
    return ['power', 'amountCents', 'collateral'].map((name) => searchParams.get(name)).join() === wanted;
  });

  await page.getByLabel('Valor', { exact: true }).fill(String(reais ?? ''));
  await page.getByLabel('Ato', { exact: true }).selectOption(power);
  if (furtherAct) await page.getByLabel('Com imóvel da empresa').check();
  const { outcome, combinations }: CompanySigners = await (await response).json();
  return answerOf(verdicts[outcome], combinations);
};

export const clauseCaseTests = (): void => {
  for (const entry of entries)
    it(`gives the answers of case ${entry.number}, entered clause by clause`, {
      tags: ['long'],
    }, async () => {
      const { company, expected } = cases[entry.number - 1] as (typeof cases)[number];
      await as('Ana Moreira', '/empresas/nova');
      await enter(company, entry);
      await approve(await send());

      await go(`/empresas/${company.cnpj}`);
      for (const [label, answer] of Object.entries(expected)) expect(await ask(label), label).toBe(answer);
    });
};
