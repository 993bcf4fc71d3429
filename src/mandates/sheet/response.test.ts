import { expect, it } from 'vitest';
import { workbookOf } from '../../../test/files/workbook.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { respondToSheet } from './response.ts';

const cnpj = cnpjNumber(1);
const [ana, bia] = ['Ana', 'Bia'].map((name, n) => ({ cpf: cpfNumber(n), name, role: 'diretor' }));
const titles = ['cnpj', 'cpf', 'nome', 'cargo'];
const cells = [cnpj, ana.cpf, ana.name, ana.role];
const csv = (...rows: string[][]) => Buffer.from(rows.map((row) => row.join(';')).join('\n'));
const withCell = (title: string, cell: string) => csv([...titles, title], [...cells, cell]);

const respond = async (bytes: Buffer | Promise<Buffer>, query: object = {}, company: object = {}) => {
  const conteudo = JSON.stringify({ cnpj, name: 'Aurora', people: [ana, bia], ...company });
  const db = { query: async () => ({ rows: [{ n: 1, versao: 1, conteudo }] }) } as unknown as Db;
  const response = await respondToSheet(db, { name: 'a', ...query }, await bytes);
  return { ...response, people: response.records.companies?.[0]?.people };
};

it.each<[string, string, object]>([
  ['quotas', '1500', { weight: 1_500 }],
  ['quotas', '1.500.000', { weight: 1_500_000 }],
  ['ressalva', 'Só câmbio', { reservations: ['Só câmbio'] }],
])(
  "a spreadsheet import stores a cell of the column %s with the text %j in the representative's matching field (quota count or reservation)",
  async (title, cell, expected) => {
    expect((await respond(withCell(title, cell))).people).toEqual([{ ...ana, ...expected }, bia]);
  },
);

it.each<[string, string, Buffer | Promise<Buffer>, object?]>([
  ['a percentage as quotas', 'weight', withCell('quotas', '50%')],
  ['a fraction as quotas', 'weight', withCell('quotas', '33.33')],
  ['a fraction as quotas, with a decimal point', 'weight', withCell('quotas', '33.333'), { decimal: '.' }],
  [
    'a fraction as quotas, in a number cell',
    'weight',
    workbookOf([
      [...titles, 'quotas'],
      [...cells, 33.333],
    ]),
  ],
  [
    'a failed formula as a ceiling',
    'upTo',
    workbookOf([
      [...titles, 'alçada'],
      [...cells, { error: '#N/A' }],
    ]),
  ],
  ['words as the end of a term', 'until', withCell('até', 'próxima assembleia')],
  ['a CPF with wrong check digits', 'cpf', csv(titles, cells.with(1, '900.000.301-64'))],
  ['a row without a CNPJ', 'cnpj', csv(titles, cells.with(0, ''))],
  ['a missing column', 'header', csv(titles.slice(0, 3), cells.slice(0, 3))],
  [
    'two columns for the ceiling',
    'header',
    csv([...titles, 'alçada', 'x'], [...cells, '1', '2']),
    { map: 'x=alçada' },
  ],
  ['a column that is both read and ignored', 'header', withCell('x', '1'), { map: 'x=alçada', ignore: 'x' }],
  ['a column that is read as no field', 'header', withCell('x', '1'), { map: 'x' }],
  ['an unknown column of amounts', 'unsettled', withCell('x', '10.000,00')],
  [
    'more than 100 companies',
    'too-large',
    csv(titles, ...Array.from({ length: 101 }, (_, n) => cells.with(0, cnpjNumber(n)))),
  ],
])(
  'an invalid spreadsheet of representatives (%s) yields no records, and an error that names the faulty field or limit',
  async (_, field, bytes, query) => {
    const { records, errors } = await respond(bytes, query);
    expect([records, errors[0]?.field]).toEqual([{}, field]);
  },
);

it.each([
  [undefined, [ana, bia]],
  ['false', [ana, bia]],
  ['true', [ana]],
])(
  'a spreadsheet import removes the representatives that it does not list only if `replace` is true (replace=%s)',
  async (replace, people) => {
    expect((await respond(csv(titles, cells), { replace })).people).toEqual(people);
  },
);

it.each(['diretor', 'diretora'])(
  "changes a role's stored spelling only if a rule uses the new spelling (the rule uses %s)",
  async (role) => {
    const rules = [{ power: '*', signers: [{ [role]: 1 }] }];
    expect((await respond(csv(titles, cells.with(3, 'diretora')), {}, { rules })).people?.[0]?.role).toBe(
      role,
    );
  },
);

it("an imported new term of office inherits the amount limit of the person's latest term, even one that takes its dates from an instrument", async () => {
  const instruments = [{ id: 'ata', kind: 'ata', from: '2020-01-01', until: '2024-12-31' }];
  const people = [
    { ...ana, from: '2015-01-01', until: '2019-12-31' },
    { ...ana, instrument: 'ata', upTo: '100.00' },
  ];
  const response = await respond(withCell('desde', '01/01/2025'), {}, { instruments, people });
  expect(response.people).toEqual([...people, { ...ana, from: '2025-01-01', upTo: '100.00' }]);
});
