import { expect, it } from 'vitest';
import { archivedOrdersDefinition, archivedOrdersTable } from '../../src/archive/table/schema.ts';
import { lakeTables } from '../../src/insights/export/tables.ts';
import { ownerProperty, type TableDefinition } from '../../src/lake/lake.ts';
import { readPolicies } from '../../src/lake/policies/policies.ts';
import { ownPolicy } from '../../src/lake/policies/table-policy.ts';
import { findKind } from '../../src/reports/kinds/kinds.ts';
import { reportKinds } from '../../src/reports/reports.ts';

it('lake access policies name only columns that exist in their tables', async () => {
  const policies = await readPolicies();
  const tables: Record<string, TableDefinition> = {
    ...lakeTables,
    [archivedOrdersTable]: archivedOrdersDefinition,
  };
  const missing = Object.entries(tables).flatMap(([table, { columns, owner = '' }]) => {
    const { area, personal } = ownPolicy(policies, table, { [ownerProperty]: owner });
    const there = new Set(columns.map(({ name }) => name));
    const named = [...(area === undefined ? [] : [area]), ...personal.keys()];
    return named.filter((name) => !there.has(name)).map((name) => `${table}.${name}`);
  });
  expect(missing).toEqual([]);
});

it('reports mask every column that the policies mark as personal', async () => {
  const { personal } = ownPolicy(await readPolicies(), archivedOrdersTable);
  const clear = reportKinds.flatMap(({ name }) =>
    (findKind(name)?.columns ?? []).flatMap(({ isKey, sql }) => (isKey ? [sql] : [])),
  );
  expect(clear.length).toBeGreaterThan(0);
  const shown = [...personal.keys()].filter((column) => clear.some((sql) => sql.includes(`o.${column}`)));
  expect(shown).toEqual([]);
});
