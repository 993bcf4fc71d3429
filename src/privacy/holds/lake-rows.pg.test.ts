// @module-tag slow
// @module-tag extended

import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { dotted, type ErasureDesk, openErasureDesk } from '../../../test/erasure/erasure-desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { commitTable } from '../../lake/iceberg/commit.ts';
import { loadTable, openConfiguredLake } from '../../lake/lake.ts';
import { configuredPolicies } from '../../lake/policies/policies.ts';
import { pseudonymsOf } from '../../lake/policies/pseudonyms.ts';
import { allRows, openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { readHolds } from '../../platform/privacy/holds.ts';
import { personIds } from '../../platform/privacy/person-ids.ts';
import { declaredWords } from '../wording.ts';

let desk: ErasureDesk;
beforeAll(async () => {
  desk = await openErasureDesk();
});
afterEach(async () => {
  for (const { id } of await readHolds(desk.db)) await desk.lastro('hold', id, '--release');
});
afterAll(() => desk.close());

const hold = (id: string) => desk.lastro('hold', id, '--reason', 'Processo 1');
const expire = (table: string) => desk.lastro('table', 'expire', table, '--older-than', '2999-01-01');
const load = (table: string, rows: string[], ...flags: string[]) =>
  desk.loadCsv(
    table,
    `cpf,nota\n${rows.join('\n')}\n`,
    '--type',
    'cpf=string',
    '--type',
    'nota=string',
    '--personal',
    'cpf:delete',
    ...flags,
  );

/** The notes in a person's held rows, as the officer's access answer has them. */
const heldNotes = async (cpf: string): Promise<unknown[]> => {
  const copies = (await desk.subjectReport(cpf)).lake.filter(({ table }) =>
    table.startsWith('guarda_legal.'),
  );
  for (const { table, personal } of copies) {
    expect(personal['cpf']?.ground).toContain('art. 7º, VI');
    expect(declaredWords(table, Object.values(personal)).period).toBe('Até o fim da guarda legal');
  }
  return copies.flatMap(({ records }) => records.map(({ nota }) => nota)).sort();
};

it("`load --replace` and `table drop` name the hold, and keep her rows and nobody else's until it is lifted", async () => {
  const [her, him] = [cpfNumber(1), cpfNumber(2)];
  await load(
    'a.parcelas',
    [`${dotted(her)},x`, `${dotted(her)},x`, `${her},y`, `${him},z`],
    '--readers',
    'lake',
  );
  await hold(her);

  const { notices } = await load('a.parcelas', [`${her},y`], '--replace', '--force');
  expect(notices).toContainEqual(expect.stringMatching(/hold hld_\w+ keeps 2 removed rows in guarda_legal/));
  expect(await desk.erase(him)).toMatchObject({ exitCode: 0 });
  expect(await desk.lastro('table', 'drop', 'a.parcelas', '--yes')).toMatch(/hld_\w+ keeps 1 removed row/);
  await desk.lastro('table', 'maintain');
  expect(await heldNotes(her)).toEqual(['x', 'x', 'y']);

  const tables = await desk.call('GET', '/v1/tables', { as: await desk.token('*', 'lake:read') });
  expect([tables.status, tables.text]).toEqual([200, expect.not.stringContaining('guarda_legal')]);

  await desk.lastro('hold', her, '--release');
  await desk.lastro('table', 'maintain');
  expect(await heldNotes(her)).toEqual([]);
});

it('expiry keeps the rows that an update and a rollback removed before the hold, each once', async () => {
  const [her, him] = [cpfNumber(3), cpfNumber(4)];
  await load('b.clientes', [`${her},primeira`, `${him},dele`], '--key', 'cpf');
  await load('b.clientes', [`${her},segunda`], '--key', 'cpf');
  const { runId } = await load('b.clientes', [`${her},desfeita`], '--key', 'cpf');
  await desk.lastro('load', 'rollback', runId);

  await hold(her);
  await desk.lastro('table', 'maintain', 'b.clientes');
  await hold(him);
  await expire('b.clientes');
  expect([await heldNotes(her), await heldNotes(him)]).toEqual([['desfeita', 'primeira', 'segunda'], []]);
});

it.each([
  { kind: 'company', subject: cnpjNumber(1), her: cpfNumber(5) },
  { kind: 'area', subject: 'JUR01', her: cpfNumber(6) },
])('her erasure keeps and lists a replaced row of a held $kind', async ({ kind, subject, her }) => {
  await load(`c.${kind}`, [`${her},${subject}`], '--readers', 'areas:JUR01');
  await load(`c.${kind}`, [`${cpfNumber(7)},outra`], '--replace');
  await hold(subject);

  expect(await desk.erase(her)).toMatchObject({
    exitCode: 0,
    holds: [{ kind, kept: [{ id: expect.stringContaining(`guarda_legal.c_${kind}`) }] }],
  });
  expect(await heldNotes(her)).toEqual([subject]);

  await desk.lastro('hold', subject, '--release');
  expect(await desk.erase(her)).toMatchObject({ exitCode: 0 });
});

it('keeps a dropped column, nested values, and a row that names her in a text', async () => {
  const [her, file] = [cpfNumber(8), await desk.file('notas.parquet', '')];
  await using duck = await openDuckDb({ threads: 1 });
  const row = `SELECT 'PIX 15/03/2026 ${her}' AS texto, [{'parcela': 4711}] AS itens`;
  await allRows(duck.connection, `COPY (${row}) TO ${quoteText(file)}`);
  await desk.lastro('load', file, '--table', 'd.notas');
  await hold(her);

  await desk.lastro('table', 'alter', 'd.notas', '--drop-column', 'itens');
  await expire('d.notas');
  const copy = /guarda_legal\.d_notas_\w+/.exec(await desk.lastro('tables'));
  expect(await desk.lastro('sql', `SELECT itens FROM ${copy}`)).toContain('4711');
});

it.each([
  { table: 'e.copied', her: cpfNumber(9), notice: 'left out, as erased before' },
  { table: 'e.released', her: cpfNumber(10), notice: 'left out, as the person was erased from this table' },
])(
  'a row that left $table under a hold is $notice after the final erasure',
  async ({ table, her, notice }) => {
    await load(table, [`${her},antiga`]);
    await hold(her);
    await desk.erase(her);
    await load(table, [`${her},nova`], '--replace');
    await desk.lastro('hold', her, '--release');
    if (table === 'e.released') await desk.lastro('table', 'maintain');
    await desk.erase(her);

    expect((await load(table, [`${her},antiga`], '--force')).notices.join()).toContain(notice);
  },
);

it('a hold keeps the rows that have only a pseudonym or an opaque id from retention, deletion and erasure', async () => {
  const [her, him, firm] = [cpfNumber(12), cpfNumber(13), cnpjNumber(12)];
  const policies = await configuredPolicies(desk.parts.config, desk.db);
  const pseudonym = (area: string, document: string): string =>
    pseudonymsOf(policies, area, document)[0] ?? '';
  const opaqueId = personIds(Buffer.from(policies.personIdKeys?.()[0] ?? '', 'hex'));
  const held = [
    pseudonym('CRD-01', her),
    `ver ${pseudonym('*', her)}.`,
    opaqueId(her),
    pseudonym('JUR01', firm),
  ];
  const rows = [...held, pseudonym('CRD-01', him), opaqueId(him)].map((name) => `${name},2001-02-03`);
  const clientsIn = async (table: string): Promise<string[]> => {
    const csv = await desk.lastro('sql', `SELECT cliente FROM ${table}`, '--csv');
    return csv.trim().split(/\r?\n/).slice(1).sort();
  };

  await desk.loadCsv('g.notas', `cliente,dia\n${rows.join('\n')}\n`);
  await load('g.avais', [`${him},${pseudonym('CRD01', her)}`, `${him},outra`]);
  await hold(her);
  await hold(firm);

  await desk.lastro('retention', 'g.notas', '--period', '5y', '--column', 'dia', '--confirm', '9');
  await desk.lastro('retention', 'g.notas', '--apply');
  expect(await clientsIn('g.notas')).toEqual(held.toSorted());

  const dropped = await desk.lastro('table', 'drop', 'g.notas', '--yes');
  await desk.lastro('table', 'maintain');
  expect(await clientsIn(/guarda_legal\.\w+/.exec(dropped)?.[0] ?? '')).toEqual(held.toSorted());

  expect((await desk.erase(him)).lake).toMatchObject({
    erased: [{ table: 'g.avais', rows: 1 }],
    remaining: expect.arrayContaining([
      expect.objectContaining({ table: 'g.avais', ground: 'legal_hold', rows: 1 }),
    ]),
  });
});

it('a commit shortens a long history only once its held rows are copied', async () => {
  const her = cpfNumber(11);
  await load('f.a', [`${her},antiga`]);
  await load('f.a', [`${her},nova`], '--replace');
  await hold(her);
  const { lake, close } = await openConfiguredLake({ config: desk.parts.config, pool: desk.db });
  onTestFinished(close);

  const { name, metadata } = await loadTable(lake, 'f.a');
  const emptyAppends = metadata.snapshots.slice(-1).flatMap((last) =>
    Array.from({ length: 500 }, (_, at) => ({
      ...last,
      'snapshot-id': String(at + 1),
      'parent-snapshot-id': at === 0 ? last['snapshot-id'] : String(at),
      summary: { operation: 'append' },
    })),
  );
  const snapshots = [...metadata.snapshots, ...emptyAppends];
  const commitHistory = async (): Promise<number> => {
    await commitTable(lake, name, undefined, async () => ({
      ...metadata,
      snapshots,
      refs: {},
      'current-snapshot-id': '500',
    }));
    return (await loadTable(lake, 'f.a')).metadata.snapshots.length;
  };

  expect(await commitHistory()).toBe(502);
  expect(await lake.holds?.keep('f.a')).toMatchObject([{ rows: 1 }]);
  expect(await commitHistory()).toBe(250);
  await commitTable(lake, name, undefined, async () => metadata);
});
