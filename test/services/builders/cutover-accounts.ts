/**
 * A small SQL Server source database for cutover tests, and helpers for the PostgreSQL databases that it is
 * copied to.
 */
import { onTestFinished } from 'vitest';
import { type TestDatabase, testDatabase } from '../servers/postgres.ts';

export const source = `
CREATE TABLE dbo.Conta (Id int PRIMARY KEY, Nome varchar(20) NULL);
CREATE TABLE dbo.Outra (Id int PRIMARY KEY, Versao rowversion);
INSERT INTO dbo.Conta VALUES (1, 'Ana'), (2, 'Rui')`;

export const anotherDatabase = async (): Promise<TestDatabase> => {
  const database = await testDatabase();
  onTestFinished(database.drop);
  return database;
};

export const ids = async ({ pool }: TestDatabase, table = 'p.conta'): Promise<number[]> =>
  (await pool.query(`SELECT id FROM ${table} ORDER BY id`)).rows.map(({ id }) => id);
