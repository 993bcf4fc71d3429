import { expect, test } from 'vitest';
import { withMigration } from '../../../test/services/builders/sqlserver.ts';

test('a certificate does not list DEFAULT NULL as left behind', () =>
  withMigration(
    'CREATE TABLE Entrega (Id int PRIMARY KEY, Rota int DEFAULT NULL, Em datetime DEFAULT (NULL))',
    async ({ move }) => {
      expect((await move()).leftBehind).toEqual([]);
    },
  ));
