import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import { lakeFormationFilters, trinoRules } from './engine-rules.ts';
import { guardTables } from './guard-tables.ts';
import { readPolicies } from './policies.ts';

const schema: Schema = {
  type: 'struct',
  'schema-id': 0,
  fields: ['cpf', 'constructor'].map((name, at) => ({ id: at + 1, name, type: 'string', required: false })),
};
const tables = [{ name: { namespace: 'gold', name: 'clientes' }, schema }];
const aws = { account: '123456789012', areas: [] };

const policiesWith = async (entry: string, personal: Record<string, string>): Promise<Policies> => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-policies-'));
  try {
    const file = join(folder, 'policies.json');
    const entries = { '*': { about: '' }, [entry]: { about: '', readers: 'lake', personal } };
    await writeFile(file, JSON.stringify({ purposes: {}, tables: entries }));
    return await readPolicies(file);
  } finally {
    await rm(folder, { recursive: true });
  }
};

const masks = async (policies: Policies, table = 'gold.clientes', granted: string[] = []) => {
  const reader = { scopes: new Set(['lake:read']), areas: new Set(['*']), granted: new Set(granted) };
  const guard = guardTables(policies, reader, async () => {});
  const access = await guard({
    table,
    schema,
    current: schema,
    properties: {},
    columns: 'all',
    find: async () => null,
  });
  return Object.fromEntries(access.masks);
};

describe('a personal column named in a different letter case', () => {
  it('protects a column that the policy names in another case, in queries and generated rules', async () => {
    const policies = await policiesWith('gold.clientes', { CPF: 'masked' });
    expect(Object.keys(await masks(policies))).toEqual(['cpf']);
    expect(trinoRules(policies, tables, 'lake').tables[1]).toMatchObject({ columns: [{ name: 'cpf' }] });
    expect(lakeFormationFilters(policies, tables, aws)[0]?.TableData.ColumnWildcard).toEqual({
      ExcludedColumnNames: ['cpf'],
    });
  });

  it('a column is hidden if a policy lists its name twice in different letter case, once as masked and once as hidden', async () => {
    const policies = await policiesWith('gold.clientes', { cpf: 'masked', CPF: 'hidden' });
    expect((await masks(policies)).cpf).toContain('NULL');
  });
});

describe('a personal column that the table lacks', () => {
  it("rejects queries and rule generation if the table's own policy names a missing column", async () => {
    const policies = await policiesWith('gold.clientes', { cfp: 'masked' });
    const message = /gold\.clientes.*cfp.*LAKE_POLICIES/;
    await expect(masks(policies)).rejects.toThrow(message);
    expect(() => trinoRules(policies, tables, 'lake')).toThrow(message);
    expect(() => lakeFormationFilters(policies, tables, aws)).toThrow(message);
    expect(await masks(policies, 'gold.clientes', ['gold.clientes'])).toEqual({});
  });

  it.each(['gold.*', '*'])(
    'a wildcard policy entry (%s) may name a personal column that a matching table lacks, and still masks the columns that it has',
    async (entry) => {
      const policies = await policiesWith(entry, { cpf: 'masked', email: 'hidden' });
      expect(Object.keys(await masks(policies))).toEqual(['cpf']);
    },
  );

  it('a policy may name a column that its table lacks if the built-in policies name it too, but a misspelt column is an error', async () => {
    const table = 'gold.decisoes_credito';
    expect(await masks(await readPolicies(), table)).toEqual({});
    expect(await masks(await policiesWith(table, { variaveis: 'hidden' }), table)).toEqual({});
    await expect(masks(await policiesWith(table, { variavies: 'hidden' }), table)).rejects.toThrow(
      'variavies',
    );
  });
});
