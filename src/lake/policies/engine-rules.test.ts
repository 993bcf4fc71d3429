import { describe, expect, it } from 'vitest';
import { readersProperty } from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import { type GovernedTable, lakeFormationFilters, trinoRules } from './engine-rules.ts';
import { readPolicies } from './policies.ts';

const schema = (...names: string[]): Schema => ({
  type: 'struct',
  'schema-id': 0,
  fields: names.map((name, at) => ({ id: at + 1, name, type: 'string', required: false })),
});
const tables: GovernedTable[] = [
  { name: { namespace: 'gold', name: 'envelopes' }, schema: schema('area_id', 'requisitante_id') },
  { name: { namespace: 'gold', name: 'areas' }, schema: schema('area_id') },
  { name: { namespace: 'bronze', name: 'respostas' }, schema: schema('corpo') },
];

it('generates Trino rules with row filters and column masks', async () => {
  const rules = trinoRules(await readPolicies(), tables, 'lake');
  const [administrators, envelopes, areas, others] = rules.tables;
  expect(administrators).toMatchObject({ group: 'lastro-admin' });
  expect(envelopes).toMatchObject({
    group: 'lastro-lake',
    schema: 'gold',
    table: 'envelopes',
    privileges: ['SELECT'],
    filter: expect.stringContaining(`'area-' || "area_id"`),
    columns: [{ name: 'requisitante_id', mask: expect.stringMatching(/^CASE WHEN regexp_like\(.*\) END$/s) }],
  });
  expect(areas).not.toHaveProperty('filter');
  // Bronze is restricted to administrators, and the final rule denies everything else.
  expect(others).toEqual({ privileges: [] });
});

it('generates one Lake Formation filter per area', async () => {
  const filters = lakeFormationFilters(await readPolicies(), tables, {
    account: '123456789012',
    areas: ["C'1"],
  });
  expect(filters.map(({ TableData }) => [TableData.TableName, TableData.Name, TableData.RowFilter])).toEqual([
    ['envelopes', 'lastro-all', { AllRowsWildcard: {} }],
    ['envelopes', "lastro-area-C'1", { FilterExpression: "area_id = 'C''1'" }],
    ['areas', 'lastro-all', { AllRowsWildcard: {} }],
  ]);
  expect(filters[0]?.TableData.ColumnWildcard).toEqual({ ExcludedColumnNames: ['requisitante_id'] });
});

it('for older snapshots, Trino rules mask a renamed personal column under its former name, and hide a column that was since dropped', async () => {
  const envelopes = {
    name: { namespace: 'gold', name: 'envelopes' },
    schema: schema('area_id', 'requisitante_id'),
    snapshotSchemas: [schema('area_id', 'cpf', 'nome')],
  };
  expect(trinoRules(await readPolicies(), [envelopes], 'lake').tables[1]).toMatchObject({
    columns: [
      { name: 'requisitante_id' },
      { name: 'cpf', mask: expect.stringContaining('regexp_replace("cpf"') },
      { name: 'nome', mask: 'NULL' },
    ],
  });
});

it('Trino rules hide a column name that belonged to a masked column in one snapshot and to a since-dropped column in another', async () => {
  const envelopes = {
    name: { namespace: 'gold', name: 'envelopes' },
    schema: schema('area_id', 'requisitante_id'),
    snapshotSchemas: [schema('area_id', 'cpf'), schema('area_id', 'requisitante_id', 'cpf')],
  };
  for (const snapshotSchemas of [envelopes.snapshotSchemas, envelopes.snapshotSchemas.toReversed()])
    expect(
      trinoRules(await readPolicies(), [{ ...envelopes, snapshotSchemas }], 'lake').tables[1],
    ).toMatchObject({
      columns: [{ name: 'requisitante_id' }, { name: 'cpf', mask: 'NULL' }],
    });
});

describe('a table that only some areas may read', () => {
  const restricted = ['metas', 'vendas'].map((name) => ({
    name: { namespace: 'silver', name },
    schema: schema('area'),
    properties: { [readersProperty]: 'areas:CRD01' },
  }));
  /** Returns access policies that give `silver.vendas` a row filter by bank department (area). */
  const filtering = async (): Promise<Policies> => {
    const builtIn = await readPolicies();
    const entry = { about: '', source: '', personal: {}, purposes: [], area: 'area' };
    return { ...builtIn, builtIn, tables: { ...builtIn.tables, 'silver.vendas': entry } };
  };

  it('a table limited to some bank departments (areas) shows no rows in Trino to the groups of other departments', async () => {
    const inAll = "contains(current_groups(), 'areas-all')";
    const isReader = `${inAll} OR contains(current_groups(), 'area-CRD01')`;
    expect(trinoRules(await filtering(), restricted, 'lake').tables.slice(1, 3)).toMatchObject([
      { table: 'metas', filter: isReader },
      {
        table: 'vendas',
        filter: `(${inAll} OR contains(current_groups(), 'area-' || "area")) AND (${isReader})`,
      },
    ]);
  });

  it('a table limited to some bank departments (areas) gets Lake Formation filters for those departments only', async () => {
    const options = { account: '123456789012', areas: ['CRD01', 'CRD02'] };
    const filters = lakeFormationFilters(await filtering(), restricted, options);
    expect(
      filters.map(({ TableData }) => [TableData.TableName, TableData.Name, TableData.RowFilter]),
    ).toEqual([
      ['metas', 'lastro-all', { AllRowsWildcard: {} }],
      ['metas', 'lastro-area-CRD01', { AllRowsWildcard: {} }],
      ['vendas', 'lastro-all', { AllRowsWildcard: {} }],
      ['vendas', 'lastro-area-CRD01', { FilterExpression: "area = 'CRD01'" }],
    ]);
  });
});
