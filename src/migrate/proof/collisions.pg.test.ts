// @module-tag slow
import { expect, test } from 'vitest';
import { withMigration } from '../../../test/services/builders/sqlserver.ts';
import type { Certificate } from '../state/certificate.ts';

const table = (name: string, ids: number[], identity = '1, 1') => `
  CREATE TABLE ${name} (Id int IDENTITY(${identity}) PRIMARY KEY, Nome varchar(9))
  SET IDENTITY_INSERT ${name} ON
  ${ids.map((id) => `INSERT ${name} (Id, Nome) VALUES (${id}, 'a')`).join('\n')}
  SET IDENTITY_INSERT ${name} OFF`;

const script = `
  ${table('Explicita', [7, 2])}
  ${table('Desce', [-1, -5], '-1, -1')}
  ${table('Sentinela', [-1])}
  ${table('Atrasada', [1, 2, 3])} DBCC CHECKIDENT ('dbo.Atrasada', RESEED, 0)
  ${table('Lacuna', [1, 900])} DBCC CHECKIDENT (Lacuna, RESEED, 1) WITH NO_INFOMSGS
  ${table('Corrigida', [4])} DBCC CHECKIDENT (Corrigida, RESEED, 0) DBCC CHECKIDENT (Corrigida)
  ${table('Truncada', [4])} TRUNCATE TABLE Truncada
  CREATE SEQUENCE Numeros AS int START WITH 1
  CREATE TABLE Nota (Id int PRIMARY KEY DEFAULT (NEXT VALUE FOR Numeros))
  INSERT Nota VALUES (1)`;

test('the first insert into the target gets a free identity, and later collisions must be accepted', () =>
  withMigration(script, async ({ move, review, migrate, plan, target }) => {
    await expect(move()).rejects.toThrow('collision:p.lacuna.id');
    await review(({ accepted }) =>
      accepted.push({ finding: 'collision:*', by: 'Clara', reason: 'reserved' }),
    );
    const { notProven = [], accepted = [] } = (await migrate<{ certificate: Certificate }>('validate', plan))
      .certificate;

    const expected = {
      explicita: 8,
      desce: -6,
      sentinela: 1,
      atrasada: 4,
      lacuna: 2,
      corrigida: 5,
      truncada: 1,
    };
    for (const [name, id] of Object.entries(expected)) {
      const { rows } = await target.pool.query(`INSERT INTO p.${name} DEFAULT VALUES RETURNING id`);
      expect(rows, name).toEqual([{ id }]);
    }
    expect(
      [...notProven, ...accepted.map(({ words }) => words)].filter((sentence) =>
        /identity|repeat/.test(sentence),
      ),
    ).toEqual([
      "The identity of p.atrasada continues from 4, not from the source's 1, which a row already has.",
      expect.stringContaining('p.lacuna will repeat the existing id 900: its next value is 2'),
      expect.stringContaining('p.nota will repeat the existing id 1: its next value is 1'),
    ]);
  }));
