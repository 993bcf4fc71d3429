// @module-tag slow
// @module-tag extended
import { copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { csvOf, seeded } from '../../test/models/applicants.ts';
import { openModelDesk } from '../../test/models/model-desk.ts';
import { times } from '../../test/services/runner/times.ts';
import { loadModels } from './definition/registry.ts';
import { scheduledModels } from './jobs.ts';
import { loadTrained } from './versions/versions.ts';

const draw = seeded(77);
const normal = () => Math.sqrt(-2 * Math.log(draw())) * Math.cos(2 * Math.PI * draw());
const variables = ['comprometimento', 'v1', 'v2', 'v3'];

/** Applications with four predictors and a column of noise. `shift` raises the first predictor. */
const applications = (count: number, firstId: number, shift = 0) =>
  Array.from({ length: count }, (_, row) => {
    const values = variables.map((_, at) => normal() + (at === 0 ? shift : 0));
    const logOdds = values.reduce((total, value) => total + 0.5 * value, -1.3);
    return {
      app_id: firstId + row,
      ...Object.fromEntries(variables.map((name, at) => [name, Math.round(200 + 30 * values[at])])),
      cor_do_cartao: draw() < 0.5 ? 'azul' : 'preto',
      bad: Number(draw() < 1 / (1 + Math.exp(-logOdds))),
    };
  });
const [first, later] = [applications(3_000, 1), applications(800, 9_001, 0.9)];
const withoutId = (rows) => rows.map(({ app_id: _, ...row }) => row);

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
});
afterAll(() => desk?.close());

const fileOf = (name: string) => join(desk.folder, `${name}.ts`);

const edit = async (name: string, change: (text: string) => string) =>
  writeFile(fileOf(name), change(await readFile(fileOf(name), 'utf8')));

/** Deletes a column from the SELECT list and from `variables`, as a modeller does. */
const withoutColumn = (column: string) => (text: string) =>
  text.replace(`,\n      "${column}"`, '').replace(new RegExp(`    ${column}: .*\n`), '');

/** The definitions that release 0.5.0 proposed for a table without `id` had no key. */
const withoutKey = (text: string) => text.replace('"app_id" AS proposta_id,', '');

const promoteFirst = async (name: string, rows: object[], change = (text: string) => text) => {
  await desk.load(`c.${name}`, csvOf(rows));
  const proposal = await desk.text('new', name, '--from', `c.${name}`, '--target', 'bad');
  await edit(name, change);
  const version = await desk.model('train', name);
  await desk.model('promote', name, '1', '--reason', 'first');
  return { proposal, version };
};

const cardOf = async (name: string, number: number) =>
  (await loadTrained(desk.db, name, number)).artefact.card;

test.each([
  ['comid', first, 'proposta_id is app_id'],
  ['semid', withoutId([...first, ...first.slice(0, 20)]), 'proposta_id is computed from comprometimento, '],
])(
  'in %s, deleting an unused column changes neither the test sample nor the card',
  async (name, rows, key) => {
    const { proposal, version } = await promoteFirst(name, rows);
    expect(proposal).toContain(key);

    await edit(name, withoutColumn('cor_do_cartao'));
    const auc = version.evaluation.auc.toFixed(3);
    expect(await desk.text('train', name)).toContain(
      `AUC ${auc}, against ${auc} for the champion, version 1`,
    );

    expect(await cardOf(name, 2)).toEqual(await cardOf(name, 1));
    expect(await desk.model('train', name)).toMatchObject({
      number: 2,
      objections: [],
      comparison: { champion: 1 },
    });
  },
);

test.each([
  ['usada', first, later],
  ['usadasemid', withoutId(first), withoutId(later)],
])(
  'in %s, a deleted column of the champion is compared as if it were still selected',
  async (name, rows, newRows) => {
    await promoteFirst(name, rows);
    await desk.load(`c.${name}`, csvOf(newRows));
    await edit(name, (text) => text.replace(/ {4}v1: .*\n/, ''));
    const { comparison } = await desk.model('train', name);
    expect(comparison).toMatchObject({ champion: 1 });

    await edit(name, withoutColumn('v1'));

    expect(await desk.model('train', name)).toMatchObject({ number: 3, comparison });
  },
);

test('without a key, deleting a column of the champion trains a version that the gate holds back', async () => {
  await promoteFirst('semchave', first, withoutKey);
  await edit('semchave', withoutColumn('v1'));

  expect(await desk.text('train', 'semchave')).toContain('not been compared with the champion');
  await expect(desk.model('promote', 'semchave', '2', '--reason', 'x')).rejects.toThrow('not been compared');
});

test("a customer's id is not taken for the key, because the customer may apply again", async () => {
  await desk.load('c.clientes', csvOf(first.map(({ app_id, ...row }) => ({ id_cliente: app_id, ...row }))));

  expect(await desk.text('new', 'clientes', '--from', 'c.clientes', '--target', 'bad')).toContain(
    'is computed',
  );
});

describe('a definition without a key', () => {
  let champion: { evaluation };
  beforeAll(async () => {
    champion = (await promoteFirst('antigo', first, withoutKey)).version;
    await edit('antigo', withoutColumn('cor_do_cartao'));
  });

  test('is compared only on rows that are in the test samples of both versions', async () => {
    const { objectionIds } = await desk.model('train', 'antigo');
    expect(objectionIds).toEqual([]);

    const heldOut = (...more: string[]) => {
      const values = ["bad::VARCHAR IN ('1')", ...variables, ...more].map((each) => `(${each})::VARCHAR`);
      return `md5_number_lower(md5(to_json([${values}])) || '-1') % 100 < 30`;
    };
    const [{ before, both }] = await desk.sql(
      `SELECT count(*) FILTER (${heldOut('cor_do_cartao')})::INT AS before,
         count(*) FILTER (${heldOut('cor_do_cartao')} AND ${heldOut()})::INT AS both FROM c.antigo`,
    );
    expect(before).toBe(champion.evaluation.diagnostics.samples.holdOut.people);
    expect((await desk.model('monitor', 'antigo')).report.comparison.people).toBe(both);
  });

  test('is not compared if neither keys nor values identify the training rows', async () => {
    await edit('antigo', (text) => text.replace('"v1"', '"v1" + 0.5 AS v1'));

    expect(await desk.model('train', 'antigo')).toMatchObject({
      comparison: null,
      objections: [expect.stringContaining('training rows are no longer recognised')],
    });
  });

  test('is compared on another table, with a notice', async () => {
    await desk.load('c.outra', csvOf(applications(3_000, 20_001)));
    await edit('antigo', (text) =>
      text.replace('"v1" + 0.5 AS v1', '"v1"').replace('FROM c.antigo', 'FROM c.outra'),
    );

    const { comparison, notices } = await desk.model('train', 'antigo');
    expect(comparison).toMatchObject({ champion: 1 });
    expect(notices).toContainEqual(expect.stringContaining('takes these applications to be new ones'));
  });
});

describe.each([
  ['chave', first, later, undefined],
  ['calculada', withoutId(first), withoutId(later), undefined],
  ['nenhuma', first, later, withoutKey],
])('monitoring of the champion %s', (name, rows, newRows, change) => {
  const measured = async () => {
    const { comparison: _, ...report } = (await desk.model('monitor', name)).report;
    return report;
  };
  let original: string;
  beforeAll(async () => {
    await promoteFirst(name, rows, change);
    original = await readFile(fileOf(name), 'utf8');
  });

  test('--strict fails while there are too few new rows, which --check accepts', async () => {
    await desk.load(`c.${name}`, csvOf(newRows.slice(0, 5)));

    expect(await desk.text('monitor', name, '--check')).toContain('too little to measure');
    await expect(desk.text('monitor', name, '--strict')).rejects.toThrow('too little to measure');
  });

  test('does not change when the definition is edited at random', async () => {
    await desk.load(`c.${name}`, csvOf(newRows.slice(5)));
    const expected = await measured();
    expect(expected.figures).toMatchObject([{ applications: 800 }]);
    expect(expected.alerts).toContainEqual(
      expect.objectContaining({
        variables: expect.arrayContaining(['comprometimento']),
        severity: 'critical',
      }),
    );

    const column = fc.constantFrom(...variables, 'cor_do_cartao');
    const replacing = (old: string | RegExp, text: string) => (file: string) => file.replace(old, text);
    const anyEdit = fc.oneof(
      column.map(withoutColumn),
      fc
        .constantFrom(...variables)
        .map((each) => replacing(`\n      "${each}"`, `\n      "${each}" / 10 AS ${each}`)),
      fc.constantFrom(
        replacing('AS inadimplente', 'AS inadimplente, 1 AS nova'),
        replacing(`FROM c.${name}`, `FROM c.${name} WHERE v1 < 200`),
        replacing(`FROM c.${name}`, 'FROM c.inexistente'),
        replacing('months: 12', 'months: 3'),
        replacing("kind: 'number'", "kind: 'category'"),
        replacing(`name: '${name}'`, "name: 'variante'"),
        replacing('});', ''),
      ),
    );
    await fc.assert(
      fc.asyncProperty(fc.array(anyEdit, { minLength: 1, maxLength: 3 }), async (edits) => {
        await edit(name, () => edits.reduce((text, each) => each(text), original));
        expect(await measured()).toEqual(expected);
      }),
      { numRuns: times(4, 40), examples: [[[withoutColumn('cor_do_cartao')]]] },
    );
    await edit(name, () => original);
  });
});

describe('a model with dates and a protected attribute', () => {
  const ofMonth = (month: string, count: number, firstId: number, shift = 0) =>
    applications(count, firstId, shift).map((row, at) => ({
      ...row,
      dia: `${month}-05`,
      sexo: 'FM'[at % 2],
    }));
  const load = (...rows: object[][]) => desk.load('c.datado', csvOf(rows.flat()));
  const monitor = (asOf: string, ...flags: string[]) =>
    desk.text('monitor', 'datado', '--as-of', asOf, ...flags);
  const driftOn = async (asOf: string) =>
    (await desk.model('monitor', 'datado', '--as-of', asOf)).report.drift.find(
      ({ variable }) => variable === 'comprometimento',
    );

  beforeAll(async () => {
    await load(ofMonth('2024-01', 3_000, 1));
    await desk.text('new', 'datado', '--from', 'c.datado', '--target', 'bad', '--date', 'dia');
    await desk.model('train', 'datado', '--as-of', '2025-02-28');
    await desk.model('promote', 'datado', '1', '--reason', 'first');
    await load(
      ofMonth('2025-03', 15, 10_000),
      ofMonth('2025-04', 500, 11_000),
      ofMonth('2025-05', 500, 12_000, 1.3),
      ofMonth('2025-06', 15, 13_000),
      ofMonth('2025-07', 900, 14_000),
      ofMonth('2025-08', 60, 15_000, 1.3),
    );
  });

  test('--strict does not count the old development sample as recent months', async () => {
    await expect(monitor('2025-03-31', '--strict')).rejects.toThrow('too little to measure');
  });

  test.each(['2025-05-31', '2025-08-31'])('stable months do not dilute the drift of %s', async (asOf) => {
    const drift = await driftOn(asOf);

    expect(drift.psi).toBeGreaterThan(1);
    expect(drift).not.toHaveProperty('pooledSince');
  });

  test('a small month is pooled with as few others as needed, and says so', async () => {
    const text = await monitor('2025-06-30');

    expect(text).toMatch(
      /critical 2025-06-01: O perfil .* Comprometimento \(meses somados desde 05\/2025\): PSI/,
    );
    expect(text).toMatch(/most shifted.*comprometimento.*months pooled since 2025-05/);
  });

  test('deleting the protected attribute gives a notice, which outlasts the promotion', async () => {
    const notice = expect.stringContaining('no longer checked for fairness by sexo, as version 1 was');
    await edit('datado', withoutColumn('sexo'));

    const { objections, notices } = await desk.model('train', 'datado', '--as-of', '2025-02-28');
    expect(objections).toEqual([]);
    expect(notices).toContainEqual(notice);

    await desk.model('promote', 'datado', '2', '--reason', 'second');
    expect(await desk.text('show', 'datado', '2')).toEqual(notice);
    expect(await desk.text('show', 'datado', '1')).not.toEqual(notice);
  });
});

test('a champion stays on the daily schedule while its file does not load', async () => {
  await edit('semid', (text) => text.replace('});', ''));

  expect(await scheduledModels(desk.db, await loadModels(desk.folder))).toContain('semid');
  await rm(fileOf('semid'));
});

test('a copy of a definition is found without a setting, and other code beside it is not run', async () => {
  await copyFile(fileOf('comid'), fileOf('copia'));
  await edit('copia', (text) => text.replace("name: 'comid'", "name: 'copia'"));
  await writeFile(fileOf('usuario'), "throw new Error('not a model');");

  const { listed, broken } = await loadModels(undefined, desk.home);
  expect(listed.map(({ model }) => model.name)).toContain('copia');
  expect(broken).toEqual([]);
});
