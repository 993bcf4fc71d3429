// @module-tag slow

import { describe, expect, it } from 'vitest';
import { migrationProjects, targetVersions } from '../../test/services/builders/migration-project.ts';
import { freePort } from '../../test/services/runner/free-port.ts';
import type { Assessment } from './assess/assess.ts';
import { unequalText } from './commands/validate.ts';
import type { Mismatches } from './proof/evidence.ts';
import type { UnequalError } from './proof/validate.ts';
import { withSqlServer } from './sqlserver/connection.ts';

const describeAs = (text: string, ...path: string[]): string =>
  `EXEC sp_addextendedproperty 'MS_Description', N'${text}', 'SCHEMA', dbo, ${path.map((part) => `'${part}'`)}`;

const script = `CREATE TABLE dbo.Cliente (Id int PRIMARY KEY, Cpf varchar(14) NOT NULL UNIQUE, Email varchar(20) NOT NULL UNIQUE);
  CREATE TABLE dbo.Simulacao (Id int PRIMARY KEY, Cliente int NULL, Cpf varchar(14) NULL REFERENCES dbo.Cliente (Cpf),
    Credito decimal(15,2) NOT NULL, Seguro float NOT NULL, Lance int NOT NULL, Cotas int NOT NULL);
  CREATE TABLE dbo.E070LOG (Em datetime NOT NULL, Nota varchar(9) NOT NULL);
  INSERT dbo.Cliente VALUES (1, '529.982.247-25', 'ana@x');
  INSERT dbo.Simulacao VALUES (1, 1, '529.982.247-25', 78990.90, 0.0845, 25, 1), (2, 9, NULL, 1, 0, 10, 1), (3, NULL, NULL, 1, 0, 120, 1);
  INSERT dbo.E070LOG VALUES (GETDATE() - 2, 'a'), (GETDATE() + 0.5, 'b');
  ALTER TABLE dbo.Simulacao WITH NOCHECK ADD CONSTRAINT FK FOREIGN KEY (Cliente) REFERENCES dbo.Cliente (Id);
  ALTER TABLE dbo.Simulacao WITH NOCHECK ADD CONSTRAINT CK CHECK (Lance <= 100);
  ${describeAs('Uma simulação', 'TABLE', 'Simulacao')};
  ${describeAs("Em % do ''crédito''", 'TABLE', 'Simulacao', 'COLUMN', 'Lance')}
  GO
  CREATE VIEW dbo.vSeguro AS SELECT Id, ROUND(Credito * Seguro / 100, 2) AS Seguro FROM dbo.Simulacao
  GO
  CREATE VIEW dbo.vOcupacao AS SELECT c.Email, s.Lance * 100 / s.Cotas AS N FROM dbo.Simulacao s JOIN dbo.Cliente c ON c.Id = s.Cliente
  GO
  CREATE VIEW dbo.vProposta AS SELECT Id / 2 AS Par, FORMAT(Credito, 'N2', 'pt-BR') AS Credito FROM dbo.Simulacao WHERE Id = 1
  GO
  CREATE VIEW dbo.vPares AS SELECT Par FROM dbo.vProposta`;

describe.each(targetVersions)('an old database, into PostgreSQL %i', (version) => {
  const withProject = migrationProjects(version);

  it('is assessed with the rows that violate its untrusted constraints, and without false alarms', () =>
    withProject(script, async ({ lastro, server }) => {
      const { findings }: Assessment = JSON.parse((await lastro('assess', '--json')).stdout);
      const about = (topic: string) => findings.filter(({ id }) => id.startsWith(topic));

      const found = await Array.fromAsync(about('untrusted:'), async ({ values, sql = '' }) => {
        const rows = await withSqlServer(server.url, undefined, (source) => source.query(sql));
        return [values, ...rows.map(([id]) => id)];
      });
      expect(found).toEqual([
        [1, '3'],
        [1, '2'],
      ]);
      expect(about('evaluation:')).toEqual([]);
      expect(about('digits:').map(({ id }) => id)).toEqual(['digits:dbo.Cliente.Cpf']);
      expect(about('view:dbo.vPares')[0]?.words).toContain('waits for dbo.vProposta');
    }));

  it('gets a searchable CPF, comments, and views that run once their gaps are filled', () =>
    withProject(script, async ({ draft, review, run, validate, sql, read, write, lastro, plan }) => {
      await draft();
      await write(
        'transform/10-cpf.sql',
        "CREATE TABLE IF NOT EXISTS cpf AS SELECT regexp_replace(cpf, '\\D', '', 'g') AS n FROM cliente WHERE cpf LIKE '529%'",
      );
      const path = 'views/020-vproposta.sql';
      const [, commented = ''] = (await read(path)).split('\n\n');
      const text = commented.replace(/^-- ?/gm, '');
      expect(text).toContain(
        "<<GAP FORMAT(Credito, 'N2', 'pt-BR') >> /* FORMAT of decimal(15,2) has no exact translation */",
      );

      await write(path, text);
      expect((await run()).stderr).toContain(`${path} does not run, because it still has a gap`);
      expect(await sql("SELECT to_regclass('p.vproposta'); TABLE p.cpf")).toEqual([null, '52998224725']);
      await expect(sql("INSERT INTO p.cliente VALUES (2, '529.982.247-25', 'rui@x')")).rejects.toThrow(
        'duplicate key',
      );
      await expect(sql("INSERT INTO p.cliente VALUES (2, '1', 'ANA@x')")).rejects.toThrow('duplicate key');

      await write(path, text.replace(/<<GAP.*>>/, 'credito::text'));
      await run();
      expect(
        await sql('SELECT par, credito FROM p.vproposta; SELECT seguro FROM p.vseguro WHERE id = 1'),
      ).toEqual([0, '78990.90', 66.75]);

      await review(({ accepted }) =>
        accepted.push({ finding: 'view:dbo.vProposta', by: 'Clara', reason: 'read by hand' }),
      );
      const { computed, accepted, leftBehind } = await validate();
      expect(computed.map(({ source }) => source)).toContain('dbo.vSeguro');
      expect(JSON.stringify(accepted)).not.toContain('vSeguro');
      expect(leftBehind).toEqual([{ kind: 'view', name: 'dbo.vPares' }]);

      await lastro('model', plan);
      expect(await read('target-model.md')).toMatch(
        /filled by `transform\/10-cpf.sql`.*Uma simulação\n.*Em % do 'crédito'/s,
      );
    }));

  it('shows the rows that differ, also without a key, and one line of totals for each table', () =>
    withProject(script, async ({ draft, run, lastro, plan, server }) => {
      await draft();
      await run();
      await server.run(
        "UPDATE dbo.Simulacao SET Credito = 2, Cotas = 2 WHERE Id = 3; DELETE dbo.E070LOG WHERE Nota = 'b'",
      );
      await expect(server.run('UPDATE dbo.Simulacao SET Lance = 121 WHERE Id = 3')).rejects.toThrow('check');

      const found = await lastro('validate', plan).catch((error: UnequalError) => error.found);
      expect(unequalText(found as Mismatches).split('\n')).toEqual([
        expect.stringMatching(/^ {2}dbo.E070LOG: copied ".*\\tb", the source has no row$/),
        '  dbo.Simulacao 3, credito: copied "1.00", the source has "2.00"',
        '  dbo.Simulacao 3, cotas: copied "1", the source has "2"',
        expect.stringContaining('dbo.E070LOG: the totals of Em, Nota differ'),
        expect.stringContaining('dbo.Simulacao: the totals of Credito, Cotas differ'),
      ]);
      expect(JSON.parse((await lastro('status', '--json')).stdout)[0].failure.error).toContain(
        'Source and target differ',
      );
    }));
});

it('says why a connection to the source failed', async () => {
  const address = `sqlserver://sa:x@127.0.0.1:${await freePort()}/d`;
  await expect(withSqlServer(address, undefined, async () => {})).rejects.toThrow('ECONNREFUSED');
});
