// @module-tag slow
// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../../../test/services/builders/lake-fixture.ts';
import { type PipelineFixture, pipelineFixture } from '../../../../test/services/builders/pipelines.ts';
import { load } from '../../../load/load.ts';
import type { LoadRequest } from '../../../load/request.ts';
import { definePipeline } from '../../../pipelines/define.ts';
import type { Pipeline } from '../../../pipelines/definition/declaration.ts';
import { captureIndex } from '../../../pipelines/pipelines.ts';
import { saveResult } from '../../commands/results/save.ts';
import { guardTables, type PersonalRead } from '../../policies/guard-tables.ts';
import { guardForTerminal } from '../../policies/personal-reads.ts';
import { readPolicies } from '../../policies/policies.ts';
import { searchLake } from '../access/holdings.ts';
import type { LakeDeps } from './contract.ts';
import { eraseFromLake } from './erase-lake.ts';

let fixture: LakeFixture;
let pipelines: PipelineFixture;
let deps: LakeDeps;

beforeAll(async () => {
  fixture = await openLakeFixture();
  const { lake, session, database } = fixture;
  pipelines = await pipelineFixture(database.pool, { lake });
  deps = { lake, session, pool: database.pool, files: pipelines.deps.files, policies: await readPolicies() };
});
afterAll(async () => {
  await pipelines.close();
  await fixture.close();
});

const other = '11144477735';
const others = [2, 3, 4].map((id) => ({ id, cpf: other, nome: 'Outro' }));
const text = { type: 'string' } as const;

const pipelineOf = (name: string, records: () => object[], more: Partial<Pipeline> = {}): Pipeline =>
  definePipeline({
    name,
    about: 'People',
    readers: 'lake',
    source: {
      kind: 'custom',
      name: 'people',
      read: async () => ({
        body: Buffer.from(JSON.stringify(records(), null, 2)),
        address: 'people',
        next: null,
      }),
    },
    windows: { full: true, every: 'day' },
    personal: { cpf: { erase: 'delete' }, nome: 'hidden' },
    silver: {
      columns: { id: { type: 'long' }, cpf: text, nome: text, avalista: text, fim: { type: 'date' } },
      key: ['id'],
      budget: { rows: 1 },
    },
    ...more,
  });

const models = (queries: Record<string, string>) =>
  Object.entries(queries).map(([name, sql]) => ({ name, sql, key: ['id'] }));

const erase = (cpf: string) =>
  eraseFromLake(deps, {
    cpf,
    at: new Date(),
    heldAreas: [],
    captures: captureIndex(deps.pool),
    dryRun: false,
  });

const ask = async (sql: string) => {
  const reads: PersonalRead[] = [];
  const analyst = { scopes: new Set(['lake:read']), areas: new Set(['CRD01']), granted: new Set<string>() };
  const guard = guardTables(deps.policies, analyst, async (read) => void reads.push(read));
  const batches = await Array.fromAsync((await pipelines.deps.engine()).query(sql, { guard }));
  return { rows: batches.flatMap(({ rows }) => rows), audited: reads.flatMap(({ columns }) => columns) };
};

describe('tables derived from a table with masked columns', () => {
  const cpf = '52998224725';
  beforeAll(() =>
    pipelines.run(
      pipelineOf('a', () => [{ id: 1, cpf, nome: 'Ana Lima', avalista: other }], {
        personal: { cpf: { erase: 'delete', with: ['nome'] }, nome: 'hidden', avalista: { shown: 'clear' } },
        checks: [{ kind: 'range', column: 'id', min: 5 }],
        gold: models({
          chained: 'SELECT id, t.nome.upper() AS n, cpf.trim() AS c, avalista FROM silver.a t',
          shifted:
            'SELECT id, b FROM (SELECT id, unnest({x: 1, y: nome}), id + 1 FROM silver.a) t (id, a, b)',
          failing: 'SELECT row_number() OVER () AS id, linha FROM qualidade.linhas_reprovadas',
          hashed: 'SELECT id, md5(cpf) AS h, nome FROM silver.a',
        }),
      }),
    ),
  );

  it('a personal column used in a method-style call such as cpf.trim() is hidden in a SQL model, and audited in a direct query', async () => {
    expect((await ask('SELECT n, c FROM gold.chained')).rows).toEqual([[null, null]]);
    expect((await ask('SELECT cpf.trim() FROM silver.a')).audited).toEqual(['cpf']);
  });

  it('reading an unmasked personal column through a SQL model that copies it is audited', async () => {
    expect(await ask('SELECT avalista FROM gold.chained')).toEqual({
      rows: [[other]],
      audited: ['avalista'],
    });
  });

  it.each(['shifted', 'failing'])(
    'an analyst may not query the SQL model gold.%s, because its columns cannot be traced to source columns for masking',
    async (name) => {
      await expect(ask(`FROM gold.${name}`)).rejects.toThrow('is restricted');
    },
  );

  it('an analyst reads null in the row hash column of a table that has masked columns', async () => {
    expect((await ask('SELECT hash_linha FROM silver.a')).rows).toEqual([[null]]);
  });

  it("a person's subject access report shows their lake row without the columns about someone else, such as the guarantor's CPF", async () => {
    const [record] =
      (await searchLake(deps, { cpf })).holdings.find(({ table }) => table === 'silver.a')?.records ?? [];
    expect(record).toMatchObject({ id: '1', cpf, nome: 'Ana Lima' });
    expect(record).not.toHaveProperty('avalista');
  });

  it('every erasure, even a repeated one, reports that a SQL model with only a hash of the CPF needs a rebuild', async () => {
    for (const _ of [1, 2]) {
      const stale = (await erase(cpf)).remaining.flatMap(({ table, ground }) =>
        ground === 'rebuild' ? [table] : [],
      );
      expect(stale).toContain('gold.hashed');
      expect(stale).not.toContain('gold.chained');
    }
  });
});

describe('erasing from a pipeline', () => {
  it("an erasure removes a CPF stored as a number in indented JSON, and keeps other people's rejected records", async () => {
    const cpf = '01234567890';
    const rejected = { id: 'x', cpf: other, avalista: cpf };
    const pipeline = pipelineOf('b', () => [{ id: 1, cpf: Number(cpf) }, rejected, ...others]);
    await pipelines.run(pipeline);
    await erase(cpf);
    expect(await pipelines.rows('silver.b_quarentena')).toHaveLength(1);
    await pipelines.run(pipeline, { rebuild: true });
    expect(await pipelines.rows('silver.b', 'DISTINCT cpf')).toEqual([{ cpf: other }]);
  });

  it("an erasure also removes a contract's older row versions, which have no end date, once retention after the contract's end has expired", async () => {
    const cpf = '39053344705';
    let fim: string | null = null;
    const pipeline = pipelineOf('c', () => [{ id: 1, cpf, fim }, ...others], {
      personal: { cpf: { erase: 'delete', retain: { from: 'fim', days: 30 } } },
    });
    await pipelines.run(pipeline);
    fim = '2020-01-01';
    pipelines.setClock('2024-01-11T02:00:00Z');
    await pipelines.run(pipeline);
    const { erased, remaining } = await erase(cpf);
    expect(erased.map(({ table }) => table)).toEqual(
      expect.arrayContaining(['silver.c_historico', 'bronze.c']),
    );
    expect(remaining.filter(({ ground }) => ground !== 'rebuild')).toEqual([]);
  });
});

describe('erasing from a loaded table', () => {
  const loadLines = async (lines: string[], request: Omit<LoadRequest, 'from'>) => {
    const file = join(fixture.folder, 'people.csv');
    await writeFile(file, lines.join('\n'));
    await load({ ...deps, workFolder: fixture.folder }, { ...request, from: [file] });
  };

  it('an erasure keeps rejected rows that belong to other people or are within the retention period', async () => {
    const cpf = '39053345183';
    const personal = {
      cpf: { shown: 'masked', erase: 'delete', retain: { from: 'fim', days: 30 } },
    } as const;
    const good = [1, 2, 3, 4].map((id) => `${id},${other},${other},2020-01-01`);
    await loadLines(['id,cpf,avalista,fim', ...good], { table: 't.a', personal });
    const bad = [`x,${other},${cpf},2020-01-01`, `y,${cpf},,2999-01-01`, `z,${cpf},${other},2020-01-01`];
    await loadLines(['id,cpf,avalista,fim', ...good, ...bad], { table: 't.a', maxQuarantined: 3 });
    const { remaining } = await erase(cpf);
    expect(await pipelines.rows('t.a_quarantine', 'cells[3] AS id')).toEqual([{ id: 'x' }, { id: 'y' }]);
    const grounds = remaining.flatMap(({ table, ground }) => (table === 't.a_quarantine' ? [ground] : []));
    expect(grounds.sort()).toEqual(['retention', 'undeclared']);
  });

  it("an erasure reports a table without erasure settings that has the person's data only in an earlier snapshot", async () => {
    const cpf = '39053345000';
    await loadLines(['id,cpf', `1,${cpf}`], { table: 't.b' });
    await loadLines(['id,cpf', `2,${other}`], { table: 't.b', replace: true });
    expect((await erase(cpf)).inSnapshots).toEqual(['t.b']);
  });
});

it('a saved result has the masks of its source, and is erased with it', async () => {
  const cpf = '90000030163';
  await pipelines.run(pipelineOf('saved', () => [{ id: 1, cpf, nome: 'Helena' }, ...others]));
  const saving = {
    ...deps,
    engine: await pipelines.deps.engine(),
    workFolder: async () => fixture.session.folder,
  };
  const guard = guardForTerminal(deps.policies, { db: deps.pool, clock: () => new Date() });
  const save = (into: string, sql: string) =>
    saveResult(saving, { into, sql, readers: 'lake' }, { guard, localFiles: true });

  await save('mine.copy', 'SELECT id, cpf AS "Nº Doc", upper(nome) AS quem FROM silver.saved');
  expect((await ask('SELECT no_doc, quem FROM mine.copy WHERE id = 1')).rows).toEqual([
    [expect.stringContaining('*'), null],
  ]);

  await save(
    'mine.pivoted',
    'PIVOT (SELECT id, nome FROM silver.saved WHERE id > 1) ON id USING first(nome)',
  );
  await expect(ask('FROM mine.pivoted')).rejects.toThrow('mine.pivoted');

  await erase(cpf);
  expect((await ask('SELECT min(id) FROM mine.copy')).rows).toEqual([[2]]);
});
