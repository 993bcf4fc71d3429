// @module-tag slow

import { randomUUID } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from 'pg';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import {
  openMigrationFixture,
  type StandInFixture,
  withMigration,
} from '../../test/services/builders/sqlserver.ts';
import { register } from './cli.ts';
import { assessmentText } from './commands/assessment-text.ts';
import type { Certificate } from './state/certificate.ts';

const script = `CREATE TABLE Pessoa (Id int PRIMARY KEY, Nome varchar(20), Login varchar(9) UNIQUE, Situacao char(10), Sexo char(1),
    Binario varchar(20) COLLATE Latin1_General_BIN2)
  INSERT Pessoa (Id, Nome, Login, Situacao) VALUES (1, 'ZILDA', 'z', 'Ativo'), (2, 'ana', 'a', 'Ativo'), (3, 'Ângela', 'an', 'Ativo'), (4, 'Bruno', 'b', 'Ativo')
  UPDATE Pessoa SET Binario = Nome
  GO
  CREATE VIEW vRotulo AS SELECT Nome, LOWER(Nome) AS Minusculo, Nome + ' ' + Login AS Rotulo, ISNULL(Login, Nome) AS Apelido FROM Pessoa
  GO
  CREATE VIEW vNomes AS SELECT Minusculo AS Texto FROM vRotulo UNION ALL SELECT Login FROM Pessoa
  GO
  CREATE VIEW vLista AS SELECT (SELECT Nome + ',' FROM Pessoa FOR XML PATH('')) AS Nomes`;

let fixture: StandInFixture;
let certificate: Certificate;
beforeAll(async () => {
  fixture = await openMigrationFixture(script);
  certificate = await fixture.move();
});
afterAll(() => fixture.close());

const valuesOf = async (text: string) =>
  (await fixture.target.pool.query({ text, rowMode: 'array' })).rows.flat();

const textOf = async ({ target, env }: StandInFixture, ...args: string[]) =>
  (await runCommand(register, ['migrate', ...args], { pool: target.pool, env })).stdout;

const expectSourceOrder = async (db: Pick<Client, 'query'>) => {
  const namesIn = async (rest: string) =>
    (await db.query(`SELECT nome FROM ${rest}`)).rows.map(({ nome }) => nome);
  const sorted = ['ana', 'Ângela', 'Bruno', 'ZILDA'];

  expect(await namesIn('p.pessoa ORDER BY nome')).toEqual(sorted);
  expect(await namesIn('p.pessoa ORDER BY binario')).toEqual(['Bruno', 'ZILDA', 'ana', 'Ângela']);
  for (const column of ['nome', 'minusculo', 'rotulo', 'apelido'])
    expect(await namesIn(`p.vrotulo ORDER BY ${column}`), column).toEqual(sorted);
};

it.for([
  ['without text keys', script.replace(' UNIQUE', ''), 'keys'],
  ['with --collation all', script, 'all'],
])('sorts tables and views as the source does in any database, %s', ([, source, collation]) =>
  withMigration(source, async (own) => {
    await own.move('--collation', collation);

    await expectSourceOrder(own.target.pool);
  }),
);

it('sorts text beside text keys as the source does, in a database created as assess advises', () =>
  withMigration(script, async (own) => {
    const { advice } = (await own.assess()).findings.find(({ id }) => id.startsWith('sort-order:'));
    const name = `icu_${randomUUID().slice(0, 8)}`;
    await own.target.pool.query(advice.slice(advice.indexOf('CREATE')).replace('…', name));
    const url = Object.assign(new URL(own.target.url), { pathname: name }).href;
    const client = new Client(url);

    try {
      await client.connect();
      expect(await textOf(own, 'assess', '--target', url)).not.toContain('code point');
      await own.migrate('plan', '--into', own.plan, '--name', 'p');
      await own.migrate('run', own.plan, '--target', url);

      await expectSourceOrder(client);
    } finally {
      await client.end();
      await own.target.pool.query(`DROP DATABASE ${name} WITH (FORCE)`);
    }
  }));

it('says in assess and plan how case and order differ in the target, and nothing of bit columns', async () => {
  for (const args of [
    ['assess', '--no-rehearsal'],
    ['plan', '--into', `${fixture.plan}2`],
  ]) {
    const text = await textOf(fixture, ...args);
    for (const words of ['case', 'NULL', 'Zeca before ana']) expect(text, args[0]).toContain(words);
    expect(text).not.toContain('bit column');
  }
});

it.for([
  ['SELECT a.id FROM p.pessoa a JOIN p.pessoa b ON a.login = left(b.nome, 1) ORDER BY 1', [1, 2, 4]],
  ['SELECT id FROM p.pessoa WHERE login = nome OR login = situacao', []],
  ['SELECT id FROM p.pessoa WHERE login IN (SELECT left(minusculo, 2) FROM p.vrotulo)', [3]],
  ['SELECT id FROM p.pessoa ORDER BY coalesce(login, nome), nome || login', [2, 3, 4, 1]],
  ['SELECT login FROM p.pessoa UNION SELECT nome FROM p.pessoa ORDER BY 1 LIMIT 3', ['a', 'an', 'ana']],
] as const)('combines a text key with other text: %s', async ([query, expected]) => {
  expect(await valuesOf(query)).toEqual(expected);
});

it('keeps equality case-sensitive outside keys, and compares views that mix both kinds of column', async () => {
  expect(
    await valuesOf(
      "SELECT id FROM p.pessoa WHERE nome = 'zilda' OR login = 'B' OR nome ILIKE 'A_A' ORDER BY id",
    ),
  ).toEqual([2, 4]);
  expect(await valuesOf("SELECT nome FROM p.vrotulo WHERE apelido = 'B'")).toEqual(['Bruno']);
  expect(certificate.computed.map(({ source }) => source).sort()).toEqual(['dbo.vNomes', 'dbo.vRotulo']);
});

it('opens the assessment with the advice to keep all columns case-insensitive, unless that was asked for', async () => {
  const firstLine = async (options = {}) =>
    assessmentText(await fixture.assess({ name: 'q', ...options })).split('\n')[0];

  expect(await firstLine()).toContain('--collation all');
  expect(await firstLine({ collation: 'all' })).toContain('1 table,');
});

it('reports that LIKE misses padded char values, with advice that finds them', async () => {
  const { findings } = await fixture.assess({ name: 'q', collation: 'all' });

  expect(findings.find(({ id }) => id === 'padding:dbo.Pessoa')?.words).toMatch(/: Situacao$/);
  expect(await valuesOf("SELECT id FROM p.pessoa WHERE situacao LIKE 'Ativo'")).toEqual([]);
  expect(await valuesOf("SELECT id FROM p.pessoa WHERE rtrim(situacao) LIKE 'Ativo'")).toHaveLength(4);
});

it('says that a bit is no longer compared with a number, with an equivalent that works', async () => {
  const [, equivalent] =
    /Write (ativo .*?),/.exec(assessmentText({ ...(await fixture.assess({ name: 'q' })), bitColumns: 1 })) ??
    [];
  const idsWhere = 'SELECT id FROM (VALUES (1, true), (2, false)) AS t (id, ativo) WHERE';

  await expect(valuesOf(`${idsWhere} ativo = 1`)).rejects.toThrow('boolean = integer');
  expect(await valuesOf(`${idsWhere} ${equivalent}`)).toEqual([1]);
});

it('says that LIKE has no character classes, with an equivalent that works on both kinds of column', async () => {
  const [, equivalent] = /Write nome (.*'\^\[AB\]')/.exec(
    assessmentText(await fixture.assess({ name: 'q' })),
  );
  const idsWhere = (condition: string) => valuesOf(`SELECT id FROM p.pessoa WHERE ${condition} ORDER BY id`);

  expect(await idsWhere("nome LIKE '[AB]%'")).toEqual([]);
  expect(await idsWhere(`nome ${equivalent}`)).toEqual([2, 4]);
  expect(await idsWhere(`login ${equivalent}`)).toEqual([2, 3, 4]);
});

it('certifies a hand-written view that the stand-in cannot evaluate only once that is accepted', async () => {
  const { migrate, plan } = fixture;
  expect(certificate.leftBehind).toEqual([{ kind: 'view', name: 'dbo.vLista' }]);
  expect(certificate.notProven.join()).not.toContain('vLista');

  const file = (await readdir(join(plan, 'views'))).find((name) => /vlista/i.test(name));
  await writeFile(
    join(plan, 'views', file),
    "CREATE VIEW p.vlista AS SELECT string_agg(nome, ',') AS nomes FROM p.pessoa",
  );
  await migrate('run', plan);
  await expect(migrate('validate', plan)).rejects.toThrow('view:dbo.vLista: Its rows were not compared');
  await fixture.review(({ accepted }) =>
    accepted.push({ finding: 'view:*', by: 'Clara', reason: 'read by hand' }),
  );

  expect((await migrate<{ certificate: Certificate }>('validate', plan)).certificate).toMatchObject({
    leftBehind: [],
    accepted: expect.arrayContaining([
      expect.objectContaining({ finding: 'view:dbo.vLista', acceptedBy: 'Clara' }),
    ]),
  });
});

it.for([
  ['varchar(5)', 'p.pessoa, column nome, id = 3: PostgreSQL error: value too long'],
  ["varchar(20) CHECK (nome <> 'Bruno')", 'p.pessoa, id = 4: PostgreSQL error: new row'],
])('names the row whose value does not fit a column of %s', ([type, message]) =>
  withMigration(script.split('GO')[0], async ({ migrate, plan }) => {
    await migrate('plan', '--into', plan, '--name', 'p');
    const file = join(plan, 'ddl/10-tables.sql');
    await writeFile(file, (await readFile(file, 'utf8')).replace(/(?<=nome"? )varchar\(20\)/, type));

    await expect(migrate('run', plan)).rejects.toThrow(message);
  }),
);
