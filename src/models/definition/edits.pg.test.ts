// @module-tag slow
// Every field of a credit model's definition is edited, removed and misspelt. Each case takes effect, is refused, or is reported.
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { definitionWith, everyEdit, loadEditedBook } from '../../../test/models/edited-model.ts';
import { givenVersion } from '../../../test/models/given-version.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { definitionWarnings } from '../../plans/plans.ts';
import { registerFile } from '../../platform/cli/registered-files.ts';
import { parseConfig } from '../../platform/config.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { versionHistory } from '../report/history.ts';
import { pendingChanges } from '../versions/approvals.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { modelWarnings } from '../warnings.ts';
import { loadModels } from './registry.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await loadEditedBook(desk);
});
afterAll(() => desk?.close());

const fileOf = (name: string) => join(desk.folder, `${name}.ts`);
const define = (name: string, edit = {}) => desk.define(definitionWith({ ...edit, name }));
const as = (person: string, ...args: string[]) => desk.runAs(person, ...args, '--reason', 'x');
const promote = (person: string, name: string, number: number) =>
  as(person, 'promote', name, String(number), '--despite-objections');

const warningsOn = async (name: string) => {
  const warnings = await modelWarnings(await loadModels(desk.folder), { db: desk.db, folder: desk.folder });
  return warnings.map(({ notice }) => notice.message).filter((text) => text.includes(` ${name}`));
};

/** Stores a version of the edited definition without training it. */
const given = (model: string, edit = {}, artefact = {}) => {
  const declaration = definitionWith({ ...edit, name: model });
  const unset = { features: undefined, customer: undefined, groups: undefined, outOfTimeMonths: undefined };
  const approve = { ...declaration.approve, from: 560 };
  return givenVersion(desk.db, { model, approve, definition: JSON.stringify(edit), ...artefact }, [], {
    ...unset,
    ...declaration,
  });
};

describe('an edit that the champion lacks', () => {
  beforeAll(async () => {
    await define('campo');
    await desk.model('train', 'campo');
    await promote('ana', 'campo', 1);
  });

  test('is not reported for an unedited file', async () => {
    expect(await warningsOn('campo')).toEqual([]);
  });

  test.each(everyEdit)('%s is named', async (field, edit) => {
    await define('campo', edit);

    expect(await warningsOn('campo')).toEqual([expect.stringContaining(field)]);
  });

  test.each([
    ['list'],
    ['show', 'campo'],
    ['monitor', 'campo'],
    ['promote', 'campo', '1', '--dry-run'],
    ['cut-off', 'campo', '500', '--dry-run'],
  ])('is reported by %s', async (...args) => {
    await define('campo', { 'approve.maxProbability': 0.05 });

    expect((await desk.runAs('ana', ...args)).stderr).toContain(
      'version 1 of campo was trained without the edits of approve.maxProbability; to apply them, run `lastro model train campo`',
    );
  });

  test('names the next step, until a version with the edit is the champion', async () => {
    await define('campo', { 'variables.nota.reason': 'Pontuação' });
    expect(await warningsOn('campo')).toEqual([expect.stringContaining('`lastro model reword campo`')]);

    await desk.model('reword', 'campo');
    expect(await warningsOn('campo')).toEqual([expect.stringContaining('promote version 2')]);

    await promote('ana', 'campo', 2);
    expect(await warningsOn('campo')).toEqual([]);
    expect((await as('ana', 'rollback', 'campo')).stderr).toContain('variables.nota.reason');
  });

  test('a champion without a file is reported until it is retired', async () => {
    await rm(fileOf('campo'));
    expect(await warningsOn('campo')).toEqual([expect.stringContaining('no file here declares campo')]);
    expect((await desk.runAs('ana', 'show', 'campo')).stderr).toContain('no file here declares campo');

    expect((await desk.model('monitor', 'campo')).retraining).toContain('no file declares the model');

    await desk.model('retire', 'campo', '--reason', 'ended');
    expect(await warningsOn('campo')).toEqual([]);
  });
});

test('a replaced ONNX file is reported', async () => {
  const edit = { onnx: { file: 'rede.onnx', learnedUntil: '2024-06-30' } };
  await given('rede', edit, { onnx: { file: btoa('first'), inputs: [] } });
  await promote('ana', 'rede', 1);
  await define('rede', edit);

  await writeFile(join(desk.folder, 'rede.onnx'), 'first');
  expect(await warningsOn('rede')).toEqual([]);
  await writeFile(join(desk.folder, 'rede.onnx'), 'second');
  expect(await warningsOn('rede')).toEqual([expect.stringContaining('onnx.file')]);
});

test('a manual cut-off that outlives an edit of the definition is reported', async () => {
  await define('corte');
  await desk.model('train', 'corte');
  await promote('ana', 'corte', 1);
  await as('ana', 'cut-off', 'corte', '500');
  await define('corte', { 'approve.maxProbability': 0.1 });
  await desk.model('train', 'corte');
  expect((await promote('ana', 'corte', 2)).stderr).not.toContain('set by hand');

  await define('corte');
  expect((await promote('ana', 'corte', 1)).stderr).toMatch(
    /500 points that was set by hand.*cut-off corte 20%/,
  );
});

describe('the two-people rule', () => {
  const rule = { promote: 'two_people' };
  const cutOffOverHttp = async (name: string, cutOff: number) => {
    const request = { as: await desk.token('CRD01', 'models:write'), body: { cutOff, reason: 'x' } };
    return desk.call('POST', `/v1/models/${name}/cut-off`, request);
  };

  test('binds a version that was trained before the file had it', async () => {
    const version = await given('depois');
    await define('depois', rule);

    expect((await promote('ana', 'depois', 1)).stdout).toContain('requested');
    expect((await promote('bia', 'depois', 1)).stdout).toContain('is the champion');
    expect((await as('ana', 'cut-off', 'depois', '500')).stdout).toContain('requested');
    expect(JSON.stringify(await versionHistory(desk.db, version))).toContain('(pedido por ana: x)');
  });

  test('binds an API without the file while a request is open', async () => {
    await given('aberto');
    await promote('ana', 'aberto', 1);
    expect((await cutOffOverHttp('aberto', 510)).body.cutOff).toBe(510);

    await define('aberto', rule);
    await as('ana', 'cut-off', 'aberto', '500');
    await cutOffOverHttp('aberto', 490);
    expect((await loadWithCutOff(desk.db, 'aberto', 1)).approve.from).toBe(510);
  });

  test('ends, with its open request, when a change is made after its removal', async () => {
    await given('largado');
    await promote('ana', 'largado', 1);
    await define('largado', rule);
    await as('ana', 'cut-off', 'largado', '500');
    await define('largado');
    await as('ana', 'cut-off', 'largado', '505');

    expect((await cutOffOverHttp('largado', 490)).body.cutOff).toBe(490);
  });

  test("of a version binds only that version's promotion, whose request outlasts other changes", async () => {
    await given('propria');
    await promote('ana', 'propria', 1);
    await given('propria', rule);
    await define('propria');
    expect((await promote('ana', 'propria', 2)).stdout).toContain('requested');

    await as('carlos', 'cut-off', 'propria', '500');
    expect(await pendingChanges(desk.db, 'propria')).toMatchObject([{ change: 'promote', value: 2 }]);
    expect((await cutOffOverHttp('propria', 490)).body.cutOff).toBe(490);
  });

  test('binds an API that finds the file', async () => {
    await given('visivel');
    await promote('ana', 'visivel', 1);
    await define('visivel', rule);
    await registerFile(
      { config: () => parseConfig({ LASTRO_HOME: desk.home }), stderr: process.stderr },
      'models',
      fileOf('visivel'),
    );

    await cutOffOverHttp('visivel', 490);
    expect((await loadWithCutOff(desk.db, 'visivel', 1)).approve.from).toBe(560);
  });

  test('does not bind a process without the file if only an unpromoted version has it', async () => {
    await given('treinado');
    await promote('ana', 'treinado', 1);
    await given('treinado', rule);

    expect((await as('ana', 'cut-off', 'treinado', '500')).stdout).not.toContain('requested');
    expect((await loadWithCutOff(desk.db, 'treinado', 1)).approve.from).toBe(500);
  });

  test('its removal, and every other edit, is shown to the second person', async () => {
    await given('retira', rule);
    await promote('ana', 'retira', 1);
    await promote('bia', 'retira', 1);
    const applications = `${definitionWith({}).applications} WHERE renda > 0`;
    await given('retira', { 'approve.explore': 0.2, applications });

    const warning = 'one person can promote and change the cut-off';
    const request = (await promote('ana', 'retira', 2)).stdout;
    for (const text of [request, await desk.text('show', 'retira')]) {
      expect(text).toContain('approve.explore: not set → 0.2');
      expect(text).toContain('promote: two_people → not set');
      expect(text).toContain('… vinculo, regiao FROM credito.propostas WHERE renda > 0');
      expect(text).toContain(warning);
    }
    expect((await desk.model('show', 'retira', '2')).notices).toContainEqual(
      expect.stringContaining(warning),
    );

    const { body } = await desk.call('GET', '/v1/models/retira', {
      as: await desk.token('CRD01', 'models:read'),
    });
    expect(body.pending[0].effect.definition).toMatchObject({ endsTwoPeople: true });
  });
});

describe('a mistake that only the data show', () => {
  const { applications, contracts, features } = definitionWith({});

  test('training gives a notice for each one that has no effect', async () => {
    await define('dados', {
      'variables.vinculo.reasons.values': { autonmo: 'Conta própria', CLT: 'Empregado' },
      'variables.vinculo.bins': [['clt'], ['Servidor'], ['autonomo', 'pj']],
      'features.0.values.atrasos.where.tipo': ['Atraso', 'pagamneto'],
      applications: applications.replace(' FROM', ', true AS aprovado, 1 AS propensão FROM'),
      contracts: contracts.replace(' FROM', ', 1 AS resultados FROM'),
      outOfTimeMonths: 24,
    });

    const { evaluation, notices } = await desk.model('train', 'dados', '--as-of', '2025-06-30');
    const expected = [
      '"pj"',
      '"autonmo"',
      '"pagamneto"',
      'aprovado',
      'propensão',
      'resultados',
      'outOfTimeMonths',
    ];
    expect(evaluation.unmatched).toHaveLength(expected.length);
    expect(notices).toEqual(expect.arrayContaining(expected.map((text) => expect.stringContaining(text))));
  });

  test.each([
    ['regioa', { groups: ['regioa'] }],
    ['pesos', { weight: 'pesos' }],
    [
      'idade_conta',
      { 'variables.idade_conta': { kind: 'number', reason: 'Idade da conta', source: 'conta' } },
    ],
    ['ocorrido', { 'features.0.eventAt': 'ocorrido' }],
    ['valid cpf', { 'features.0.keyType': undefined }],
    [
      'nada',
      {
        'features.1': {
          ...features[0],
          table: 'credito.nada',
          values: { n: { aggregate: 'count', days: 9 } },
        },
      },
    ],
    ['onnx.file', { onnx: { file: 'a.onnx', learnedUntil: '2024-06-30' } }],
  ])('training is refused, and names %s', async (name, edit) => {
    await define('recusa', edit);

    await expect(desk.model('train', 'recusa')).rejects.toThrow(name);
  });
});

describe('a mistake that the file alone shows', () => {
  const warningsInFile = async () => {
    const env = { LASTRO_HOME: desk.home, LASTRO_MODELS: desk.folder };
    return noticeTexts(await definitionWarnings({ config: parseConfig(env), env })).filter((line) =>
      line.includes('arquivo.ts'),
    );
  };
  const writeModule = (lines: string) =>
    writeFile(
      fileOf('arquivo'),
      `import { defineModel } from 'lastro';
       const model = defineModel(${JSON.stringify(definitionWith({ name: 'arquivo' }))});
       ${lines}`,
    );

  test.each([
    ['approve.exploreUpToCents', 1_000],
    ['variables.vinculo.trend', 'rising'],
    ['variables.vinculo.reasons.low', 'Baixo'],
    ['variables.nota.reasons.values', { alta: 'Alta' }],
  ])('%s has no effect', async (field, value) => {
    await define('arquivo', { [field]: value });

    expect(await warningsInFile()).toEqual([expect.stringContaining(field)]);
  });

  test('features that no variable uses have no effect', async () => {
    await define('arquivo', { 'variables.atrasos': undefined });

    expect(await warningsInFile()).toEqual([expect.stringContaining('features has no effect')]);
  });

  test('a second model in the file is not loaded', async () => {
    await writeModule("export default model; export const outro = { ...model, name: 'outro' };");

    expect(await warningsInFile()).toEqual([expect.stringContaining('the export outro is not loaded')]);
  });

  test('a changed result of defineModel is checked again', async () => {
    await writeModule("export default { ...model, barred: ['renda'] };");
    expect(await warningsInFile()).toEqual([expect.stringContaining('renda is barred')]);

    await writeModule("export default { ...model, promot: 'two_people' };");
    await expect(desk.model('train', 'arquivo')).rejects.toThrow('Unrecognized key: "promot"');
  });
});
