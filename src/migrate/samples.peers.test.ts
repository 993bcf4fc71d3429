import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { withMigration } from '../../test/services/builders/sqlserver.ts';
import { testData } from '../../test/services/runner/test-data.ts';

// Migrates public sample databases from the simulated SQL Server. AdventureWorks loads its rows from files,
// so only its schema is migrated.

it.for([
  { script: 'chinook/Chinook_SqlServer.sql', tables: 11, views: 0, rows: 15_607, manual: 0 },
  { script: 'northwind/instnwnd.sql', tables: 13, views: 16, rows: 3_308, manual: 0 },
  { script: 'adventureworks/instawdb.sql', tables: 71, views: 20, rows: 1, manual: 12 },
])(
  '$script: every object is either migrated to PostgreSQL or reported in a finding of assess',
  async ({ script, manual, ...counts }, { skip }) => {
    const data = testData(`sqlserver/${script}`);
    if (data.skip) skip(data.skip);
    await withMigration(await readFile(data.path, 'utf8'), async ({ assess, move }) => {
      const { findings, inventory, tables, views } = await assess();
      const unmoved = inventory.filter(({ status }) => status !== 'moved');
      expect(findings.filter(({ id, kind }) => kind === 'refused' || id.startsWith('evaluation:'))).toEqual(
        [],
      );
      expect(unmoved.filter(({ name }) => !findings.some(({ id }) => id.endsWith(`:${name}`)))).toEqual([]);
      expect(
        unmoved.filter(({ kind }) => /^(table|key|foreign-key|default|check|computed|view)$/.test(kind)),
      ).toHaveLength(manual);
      const certificate = await move();
      expect({ tables, views, rows: certificate.tables.reduce((sum, { rows }) => sum + rows, 0) }).toEqual(
        counts,
      );
      expect(certificate.leftBehind?.map(({ name }) => name).sort()).toEqual(
        unmoved.map(({ name }) => name).sort(),
      );
    });
  },
);
