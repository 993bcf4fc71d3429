import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openMigrationFixture, type StandInFixture } from '../../../test/services/builders/sqlserver.ts';
import { assessmentText } from '../commands/assessment-text.ts';
import type { Certificate } from '../state/certificate.ts';

const script = [
  `CREATE TABLE Loja (LojaId int IDENTITY CONSTRAINT PK_Loja PRIMARY KEY, Nome varchar(9), Cnpj int CONSTRAINT UQ_Cnpj UNIQUE)
   CREATE TABLE Pedido (LojaId int CONSTRAINT FK_Loja REFERENCES Loja, Nome varchar(9), Dia varchar(10))
   CREATE INDEX IX_Nome ON Loja (Nome)
   CREATE INDEX IX_Nome ON Pedido (Nome)
   CREATE INDEX IX_Pedido_Loja ON Pedido (LojaId)
   INSERT Loja VALUES ('Centro', 1)
   INSERT Pedido VALUES (1, 'Ana', '2026-03-04')`,
  'CREATE VIEW vDia AS SELECT CAST(Dia AS date) AS dia FROM Pedido',
  'CREATE VIEW vPorDia AS SELECT dia, COUNT(*) AS Pedidos FROM vDia GROUP BY dia',
  'CREATE TRIGGER Audita ON Loja AFTER INSERT AS\n\nPRINT 1',
  ...['[../a]', 'a', 'b', 'c', 'd', 'e'].map((name) => `CREATE PROCEDURE ${name} AS SELECT 1`),
].join('\nGO\n');

let fixture: StandInFixture;
let certificate: Certificate;
beforeAll(async () => {
  fixture = await openMigrationFixture(script);
  certificate = await fixture.move('--keep-case');
});
afterAll(() => fixture.close());

const planned = (path: string): Promise<string> => readFile(join(fixture.plan, path), 'utf8');

const missing = ({ leftBehind = [] }: Certificate): string[] =>
  leftBehind.filter(({ kind }) => kind !== 'procedure' && kind !== 'trigger').map(({ name }) => name);

it('summarises similar findings, with the manual work first', async () => {
  const assessment = await fixture.assess({ keepCase: true });
  const [manual, letterCase, differs] = assessmentText(assessment).split('\n\n').slice(4);

  expect(manual).toMatch(/^Manual work.*procedures \(6\): .* and 1 more/s);
  expect(manual).toContain('converting varchar(10) to date in `CAST(Dia AS date)`');
  expect(letterCase).toContain('case (2): dbo.Loja, dbo.Pedido');
  expect(differs).toContain('index-name (2): dbo.Loja.IX_Nome, dbo.Pedido.IX_Nome');
  expect(assessmentText(assessment, { all: true }).match(/procedures:/g)).toHaveLength(6);
});

it('writes each routine to its own file, and lists the longest first', async () => {
  expect(await planned('manual/triggers/dbo_audita.sql')).toMatch(
    /^-- 2 line.*CREATE TRIGGER Audita.*PRINT 1\n$/s,
  );
  expect(await planned('manual/procedures/dbo_a-2.sql')).toContain('CREATE PROCEDURE');
  expect(await planned('model.md')).toContain(
    'rewrite\n\n- [dbo.Audita](manual/triggers/dbo_audita.sql): 2 line',
  );
});

it('keeps the case of names, and the names of indexes that do not collide', async () => {
  const { rows } = await fixture.target.pool.query(
    `SELECT "LojaId", array(SELECT indexname::text FROM pg_indexes WHERE schemaname = 'p' ORDER BY indexname) AS indexes FROM p."Loja"`,
  );

  expect(rows).toEqual([
    { LojaId: 1, indexes: ['IX_Pedido_Loja', 'Loja_Nome_idx', 'PK_Loja', 'Pedido_Nome_idx', 'UQ_Cnpj'] },
  ]);
});

it('creates a view over an untranslated one once that is written', async () => {
  const { migrate, plan } = fixture;
  expect(missing(certificate)).toEqual(['dbo.vDia', 'dbo.vPorDia']);

  await writeFile(
    join(plan, 'views/010-vdia.sql'),
    'CREATE VIEW p."vDia" AS SELECT "Dia"::date AS dia FROM p."Pedido"',
  );
  await migrate('run', plan);

  expect(missing((await migrate<{ certificate: Certificate }>('validate', plan)).certificate)).toEqual([]);
});
