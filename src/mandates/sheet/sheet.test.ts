// @module-tag slow
import { describe, expect, it } from 'vitest';
import { workbookWith } from '../../../test/files/workbook.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { checkEntry } from '../model/check.ts';
import type { Company } from '../model/schema.ts';
import { assumedTexts, readSheet } from './sheet.ts';

const cnpj = '11222333000181';
const ana = { cpf: '52998224725', name: 'Ana Prado', role: 'diretor' };
const older = { ...ana, from: '2010-01-01', until: '2014-12-31' };
const expired = { ...ana, from: '2015-01-01', until: '2019-12-31' };
const current = { ...ana, from: '2020-01-01', until: '2089-12-31' };
const future = { ...ana, from: '2090-01-01', until: '2094-12-31' };

/** Imports a sheet whose rows are all for Ana into a stored company, and returns the company's people. */
const imported = async (people: object[], [titles, ...rows]: string[], replace = false) => {
  const stored = { n: 1, versao: 1, conteudo: JSON.stringify({ cnpj, name: 'Prado Ltda', people }) };
  const db = { query: async () => ({ rows: [stored] }) } as unknown as Db;
  const lines = [
    `cnpj,cpf,nome,cargo,${titles}`,
    ...rows.map((row) => `${cnpj},${ana.cpf},Ana Prado,diretor,${row}`),
  ];
  const { entries } = await readSheet(
    db,
    { name: 'a.csv', bytes: Buffer.from(lines.join('\n')) },
    { replace },
  );
  return entries.flatMap(({ value }) => (value as Company).people);
};

describe('a row for a person with several terms', () => {
  const upTo = '500.00';

  it("a spreadsheet row without dates updates the person's current term of office, and their stored terms keep their order", async () => {
    expect(await imported([expired, future, current], ['alçada', '500'])).toEqual([
      expired,
      future,
      { ...current, upTo },
    ]);
  });

  it("an import with `replace` and a row without dates keeps the person's current term of office, and removes the expired one", async () => {
    expect(await imported([expired, current], ['alçada', '500'], true)).toEqual([{ ...current, upTo }]);
  });

  it("a spreadsheet row with only an end date moves the end of the person's current term of office to that date", async () => {
    expect(await imported([expired, current], ['até', '31/12/2095'])).toEqual([
      expired,
      { ...current, until: '2095-12-31' },
    ]);
  });

  it('a row without dates updates an ended term whose holder stays in office only if that person has no current term of office', async () => {
    const stays = { ...expired, afterTerm: 'stays' };
    expect(await imported([older, stays], ['alçada', '500'])).toEqual([older, { ...stays, upTo }]);
    expect(await imported([stays, current], ['alçada', '500'])).toEqual([stays, { ...current, upTo }]);
  });

  it("a spreadsheet row with a date updates the person's term of office that starts or ends on that date", async () => {
    expect(await imported([current, expired], ['desde,alçada', '01/01/2015,500'])).toEqual([
      current,
      { ...expired, upTo },
    ]);
    expect(await imported([current, future], ['até,alçada', '31/12/2094,500'])).toEqual([
      current,
      { ...future, upTo },
    ]);
  });

  it("a spreadsheet row that fits two of a person's stored terms of office updates the one that no other row matches", async () => {
    const rows = ['desde,até', '13/02/2015,30/06/2020', '01/07/2020,31/12/2088'];
    expect(await imported([{ ...current, upTo }, expired], rows)).toEqual([
      { ...ana, from: '2020-07-01', until: '2088-12-31', upTo },
      { ...ana, from: '2015-02-13', until: '2020-06-30' },
    ]);
  });

  it.each([
    ['no term is in force', [expired, future], ['alçada', '500']],
    ['another row fits the same terms', [expired, current], ['alçada', '500', '600']],
    ['its own term has ended', [expired, current], ['desde,até', '13/02/2015,30/06/2020']],
  ])(
    "an import rejects a spreadsheet row that could update either of a person's two stored terms of office, if %s",
    async (_, people, rows) => {
      await expect(imported(people, rows)).rejects.toThrow(
        /^a\.csv, line 2: the row matches 2 stored terms .*2015-01-01 to 2019-12-31.*"desde" and "até"/,
      );
    },
  );
});

describe('titles and powers of attorney', () => {
  const read = async (company: object, titles: string, cells: string) => {
    const rules = [{ power: '*', signers: [{ diretor: 2 }] }];
    const stored = { n: 1, versao: 1, conteudo: JSON.stringify({ cnpj, name: 'Prado', rules, ...company }) };
    const db = { query: async () => ({ rows: [stored] }) } as unknown as Db;
    const bytes = Buffer.from(`cnpj,cpf,nome,${titles}\n${cnpj},${ana.cpf},Ana Prado,${cells}`);

    const {
      entries: [entry],
      notices,
    } = await readSheet(db, { name: 'a.csv', bytes }, {});
    expect(checkEntry('companies', entry.value).issues).toEqual([]);
    return { people: entry.value.people, notices };
  };

  it('proposes a role for a title, stores the correction, and keeps it when the first sheet comes again', async () => {
    const title = 'Diretora Financeira';
    const first = await read({}, 'cargo', title);
    expect(first.people).toEqual([{ ...ana, role: title }]);
    expect(first.notices[0].message).toContain('write "diretor" under "cargo"');

    const corrected = await read({ people: first.people }, 'cargo,título', `diretor,${title}`);
    expect(corrected).toEqual({ people: [{ ...ana, title }], notices: [] });
    expect(await read({ people: corrected.people }, 'cargo', title)).toEqual(corrected);
  });

  it("an attorney's new term does not escape the power of attorney that bounds them", async () => {
    const instruments = [{ id: 'p', kind: 'procuracao', until: '2019-12-31', powers: ['open_account'] }];
    const attorney = { ...ana, role: 'procurador', instrument: 'p' };
    expect(
      await read({ instruments, people: [attorney] }, 'cargo,desde', 'procurador,13/01/2020'),
    ).toMatchObject({
      people: [attorney, { ...attorney, from: '2020-01-13' }],
      notices: [{ code: 'bounded' }],
    });
  });
});

describe('spreadsheet layout', () => {
  const directors = [
    { cpf: '90000030163', name: 'Helena Prado' },
    { cpf: '90000030244', name: 'Otávio Lins' },
    { cpf: '90000030325', name: 'Rita Sales' },
  ].map((one) => ({ ...one, role: 'diretor', upTo: '50000.00' }));
  const stored = { n: 1, versao: 1, conteudo: JSON.stringify({ cnpj, name: 'Aurora', people: directors }) };
  const db = { query: async () => ({ rows: [stored] }) } as unknown as Db;
  const titles = ['CNPJ', 'CPF', 'Nome', 'Cargo'];
  const row = (index, ...more) => [cnpj, directors[index].cpf, directors[index].name, 'diretor', ...more];
  const csv = (...rows) => Buffer.from(rows.map((cells) => cells.join(';')).join('\n'));
  const read = async (bytes, options = {}) => {
    const sheet = await readSheet(db, { name: 'a', bytes: await bytes }, options);
    const [entry] = sheet.entries;
    const errors = checkEntry('companies', entry.value).issues.map((issue) => entry.explain(issue).message);
    return { ...sheet, people: entry.value.people, errors, assumed: assumedTexts(sheet) };
  };
  const ceilings = ({ people }) => people.map(({ upTo }) => upTo);

  it('applies a merged ceiling and a merged CNPJ to all their rows', async () => {
    // The last row has a value hidden under the merged cell, which a spreadsheet user would not see.
    const rows = [
      [...titles, 'Alçada'],
      row(0, 70000),
      [null, ...row(1).slice(1)],
      [null, ...row(2, 9e6).slice(1)],
    ];
    const sheet = await read(workbookWith([{ name: 'Dados', rows, merged: ['E2:E4', 'A2:A4'] }]));
    expect(ceilings(sheet)).toEqual(['70000.00', '70000.00', '70000.00']);
    expect(sheet.assumed).toContain('column "Alçada": a merged cell applies to all its rows');
  });

  it('refuses a cell that is merged over two columns, but not a merged title', async () => {
    const rows = [['Diretoria'], [...titles, 'Até', 'Alçada'], row(0, '31/12/2099', 1), row(1, '31/12/2099')];
    await expect(read(workbookWith([{ name: 'Dados', rows, merged: ['A1:F1', 'E4:F4'] }]))).rejects.toThrow(
      'line 4: a merged cell reaches into the column "Alçada"',
    );
    expect((await read(workbookWith([{ name: 'Dados', rows, merged: ['A1:F1'] }]))).errors).toEqual([]);
  });

  it.each([
    ['Valor da alçada', 'x', 'ceiling'],
    ['Fim do mandato', 'breve', 'date'],
    ['Situação', 'ok', 'restriction'],
    ['Extra', '10.000,00', 'ceiling'],
    ['Extra', '50000', 'ceiling'],
    ['Extra', '50 mil', 'ceiling'],
    ['Extra', '31/01/2026', 'date'],
    ['Extra', 'jan 01/2026', 'date'],
    ['Extra', 'Somente em conjunto', 'restriction'],
    ['', '10.000,00', 'ceiling'],
    ['Encerramento', '45657', 'date'],
    ['Validade do cadastro', '31/01/2026', 'date'],
    ['Observações', 'Assina com o Pedro', 'restriction'],
    ['Observações', 'Vale por 50 mil', 'restriction'],
    ['Autonomia', '49999', 'ceiling'],
    ['Extra', 'dez/25', 'date'],
    ['Extra', '2020-2022', 'date'],
    ['Extra', 'cinquenta mil reais', 'ceiling'],
    ['Extra', 'Exonerado', 'restriction'],
    ['Extra', 'com outro diretor', 'restriction'],
  ])(
    'rejects a sheet whose unknown column %j with the value %j may hold a restriction',
    async (title, value, suggests) => {
      const bytes = workbookWith([{ name: 'Dados', rows: [[...titles, title], row(0), row(1, value)] }]);
      const shown = title || 'column 5';
      await expect(read(bytes)).rejects.toMatchObject({
        questions: [{ about: 'column', title: shown, suggests }],
      });
      expect(await read(bytes, { ignore: [shown] })).toMatchObject({
        people: directors,
        ignoredColumns: [shown],
      });
    },
  );

  it('ignores and reports unknown columns that do not look like restrictions', async () => {
    const sheet = await read(csv([...titles, 'Agência', 'Cidade', 'Obs'], row(0, '0042', 'São Paulo', '')));
    expect(sheet).toMatchObject({ people: directors, ignoredColumns: ['Agência', 'Cidade', 'Obs'] });
  });

  it.each([
    ['Data de cadastro', '15/03/2024'],
    ['Dt. Nasc.', '15/03/1970'],
    ['Atualizado em', '15/03/2024'],
    ['Limite de crédito', '10.000,00'],
    ['Observações', 'Prefere contato pela manhã'],
  ])('ignores and reports the harmless column %j', async (title, value) => {
    expect(await read(csv([...titles, title], row(0, value)))).toMatchObject({
      people: directors,
      ignoredColumns: [title],
    });
  });

  it.each([
    ['Fim do mandato', 'até'],
    ['Data da posse', 'desde'],
    ['Data', 'FIELD'],
  ])('advises reading the date column %j as %s', async (title, field) => {
    await expect(read(csv([...titles, title], row(0, '15/03/2024')))).rejects.toThrow(
      `--map "${title}=${field}"`,
    );
  });

  it('--map makes a spreadsheet import read a column with an unrecognised heading as the given field', async () => {
    const bytes = csv([...titles, 'Valor da alçada', 'Fim do mandato'], row(0, '10.000,00', '03/01/2026'));
    const sheet = await read(bytes, { map: ['valor da alcada=alçada', 'Fim do mandato=até'] });
    expect(sheet.people[0]).toMatchObject({ upTo: '10000.00', until: '2026-01-03' });
    expect(sheet.dayFirstColumns).toEqual(['Fim do mandato']);
    await expect(read(bytes, { map: ['Fim do mandato=fins'] })).rejects.toThrow('expected TITLE=FIELD');
    await expect(read(bytes, { ignore: ['Valor'] })).rejects.toThrow('an option names "Valor"');
  });

  it('refuses to choose among several sheets of representatives', async () => {
    const list = (name, upTo) => ({ name, rows: [[...titles, 'Alçada'], row(0, upTo)] });
    const bytes = workbookWith([list('2019', 9e6), list('2026', 100)]);
    await expect(read(bytes)).rejects.toThrow('"2019", "2026". Choose one with --sheet.');
    expect(ceilings(await read(bytes, { sheet: '2026' }))[0]).toBe('100.00');
    const withCover = await read(workbookWith([{ name: 'Capa', rows: [['Instruções']] }, list('2026', 100)]));
    expect(withCover.assumed[0]).toBe('sheet "2026" (not read: "Capa"), header on line 1');
  });

  it('rejects a sheet with hidden rows unless an option says to read or skip them', async () => {
    const rows = [[...titles, 'Até'], row(0), row(1, '31/01/2026'), row(2)];
    const bytes = workbookWith([{ name: 'Dados', rows, hiddenRows: [3] }]);
    for (const replace of [true, false])
      await expect(read(bytes, { replace })).rejects.toThrow('line 3 is hidden or filtered out');
    expect((await read(bytes, { hiddenRows: true, replace: true })).people[1].until).toBe('2026-01-31');
    expect((await read(bytes, { skipHiddenRows: true })).people).toEqual(directors);
  });

  it('an import warns about a changed name', async () => {
    const sheet = await read(csv(titles, [cnpj, directors[0].cpf, 'Rita Sales', 'diretor']));
    expect(sheet.notices).toMatchObject([{ line: 2, code: 'renamed' }]);
  });

  it('the error for an unreadable cell names its column and its value', async () => {
    const bytes = csv(
      [...titles, 'Até', 'Alçada'],
      row(0, '31/01/28', 'a combinar'),
      row(1, '01/31/2028', '1'),
    );
    expect((await read(bytes)).errors).toEqual([
      'expected a date such as 31/12/2026, with four digits in the year (see --century-start); found "31/01/28" (column "Até")',
      'expected an amount in reais such as 50.000,00, or "sem limite"; found "a combinar" (column "Alçada")',
      'expected a date such as 31/12/2026 (see --date-order); found "01/31/2028" (column "Até")',
    ]);
    expect((await read(bytes, { centuryStart: 2000 })).people[0].until).toBe('2028-01-31');
    expect((await read(bytes, { dateOrder: 'mdy' })).people[1].until).toBe('2028-01-31');
  });
});
