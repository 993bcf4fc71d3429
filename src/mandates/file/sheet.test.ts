import { describe, expect, it } from 'vitest';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Company } from '../model/schema.ts';
import { readSheet } from './sheet.ts';

const cnpj = '11222333000181';
const ana = { cpf: '52998224725', name: 'Ana Prado', role: 'diretor' };
const older = { ...ana, from: '2010-01-01', until: '2014-12-31' };
const expired = { ...ana, from: '2015-01-01', until: '2019-12-31' };
const current = { ...ana, from: '2020-01-01', until: '2089-12-31' };
const future = { ...ana, from: '2090-01-01', until: '2094-12-31' };

/** The people of a stored company after a sheet whose rows are all for Ana. */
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

  it('updates the term in force, and keeps the stored order', async () => {
    expect(await imported([expired, future, current], ['alçada', '500'])).toEqual([
      expired,
      future,
      { ...current, upTo },
    ]);
  });

  it('keeps the term in force with `replace`', async () => {
    expect(await imported([expired, current], ['alçada', '500'], true)).toEqual([{ ...current, upTo }]);
  });

  it('extends the term in force when it has only an end date', async () => {
    expect(await imported([expired, current], ['até', '31/12/2095'])).toEqual([
      expired,
      { ...current, until: '2095-12-31' },
    ]);
  });

  it('takes an extended term only if no regular term is in force', async () => {
    const stays = { ...expired, afterTerm: 'stays' };
    expect(await imported([older, stays], ['alçada', '500'])).toEqual([older, { ...stays, upTo }]);
    expect(await imported([stays, current], ['alçada', '500'])).toEqual([stays, { ...current, upTo }]);
  });

  it('updates the term that starts or ends on its date', async () => {
    expect(await imported([current, expired], ['desde,alçada', '01/01/2015,500'])).toEqual([
      current,
      { ...expired, upTo },
    ]);
    expect(await imported([current, future], ['até,alçada', '31/12/2094,500'])).toEqual([
      current,
      { ...future, upTo },
    ]);
  });

  it('takes the term that the other rows leave', async () => {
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
  ])('is refused if %s', async (_, people, rows) => {
    await expect(imported(people, rows)).rejects.toThrow(
      /^a\.csv, line 2: the row matches 2 stored terms .*2015-01-01 to 2019-12-31.*"desde" and "até"/,
    );
  });
});
