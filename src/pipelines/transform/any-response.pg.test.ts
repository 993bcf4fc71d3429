// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type AnyResponses, openAnyResponses } from '../../../test/crash/any-response.ts';
import type { Pipeline } from '../definition/declaration.ts';

// Whatever an API returns, the pipeline's next run must work.

let answers: AnyResponses;
beforeAll(async () => {
  answers = await openAnyResponses();
});
afterAll(() => answers.close());

const wide = (fields: number): string =>
  JSON.stringify(
    Array.from({ length: 5 }, (_, id) => ({
      id,
      ...Object.fromEntries(Array.from({ length: fields }, (__, n) => [`f${n}`, `v${n}`])),
    })),
  );

const reasons = async (pipeline: Pipeline): Promise<unknown[]> =>
  (await answers.rows(`silver.${pipeline.name}_quarentena`, 'alcance, coluna, motivo')).map((row) =>
    Object.values(row).join(' '),
  );

it('creates columns for fields whose names are reserved, empty or equal in SQL', async () => {
  const pipeline = answers.make('nomes', false);
  const ours = '"motivo":"a","posicao":"b","valido_desde":"c","visto":"d","apaga":"e","antes":"f"';
  const odd = String.raw`"":"g","Nome":"h","nome":"i","NOME":"j","n\"o'me":"k","ação":"l","\u0000":"\u0000"`;
  const found = await answers.survives(pipeline, `[{"id":1,${ours},${odd}}]`);
  expect(found).toMatchObject({ state: 'done', report: { added: 1, quarantined: 0 } });
  const columns = '* EXCLUDE (id, valido_desde, captura_id, posicao, hash_linha)';
  const [row] = await answers.rows(
    'silver.nomes_historico',
    `${columns.replace(')', ', valido_ate, motivo)')}`,
  );
  expect(Object.values(row ?? {})).toHaveLength(13);
  expect(row).toMatchObject({ visto: 'd', campo: 'g', nome: 'h', acao: 'l', motivo__2fe2da: 'a' });

  // A source field stays mapped to the same silver column, even if a later response lists the fields in
  // another order.
  await answers.take(pipeline, '[{"id":2,"nome":"i","Nome":"h"}]');
  expect(await answers.rows('silver.nomes', 'id, nome')).toContainEqual({ id: '2', nome: 'h' });
});

it('quarantines a record, with its original text, if it repeats a JSON key with different values', async () => {
  const pipeline = answers.make('dois', false);
  await answers.survives(pipeline, '[{"id":1,"a":1,"a":2},{"id":2,"a":1,"a":1}]');
  expect(await reasons(pipeline)).toEqual(['linha a valor_repetido']);
  expect(await answers.rows('silver.dois_quarentena', 'registro')).toEqual([
    { registro: '{"id":1,"a":1,"a":2}' },
  ]);
});

it('caps the number of columns added when a response has 1,000 new fields, and quarantines the values of the excess fields', async () => {
  const pipeline = answers.make('largo', false);
  expect(await answers.survives(pipeline, wide(1_000))).toMatchObject({
    state: 'done',
    report: { added: 5 },
  });
  expect(await reasons(pipeline)).toEqual(Array(5).fill('valor  campos_demais'));
});

it('quarantines only the rows with values that are nested too deeply', async () => {
  const pipeline = answers.make('fundo', false);
  const nested = (levels: number) => `${'[{"x":'.repeat(levels)}"]"${'}]'.repeat(levels)}`;
  const rows = [3, 2_500, 20_000].map((levels, id) => `{"id":${id},"a":${nested(levels)}}`);
  expect(await answers.survives(pipeline, `[${rows.join()}]`)).toMatchObject({
    state: 'done',
    report: { added: 1, quarantined: 2 },
  });
  expect(await reasons(pipeline)).toEqual(Array(2).fill('linha a fundo_demais'));
});

it('quarantines both rows if a full snapshot has two different rows for one key', async () => {
  const pipeline = answers.make('ambiguo', true);
  await answers.take(pipeline, '[{"id":1,"a":"x"},{"id":2,"a":"y"}]');
  const found = await answers.take(
    pipeline,
    '[{"id":1,"a":"p"},{"id":1,"a":"q"},{"id":2,"a":"z"},{"id":2,"a":"z"}]',
  );
  expect(found).toMatchObject({ report: { restated: 1, removed: 0, quarantined: 2, duplicates: 1 } });
  expect(await answers.rows('silver.ambiguo', 'id, a')).toEqual([
    { id: '1', a: 'x' },
    { id: '2', a: 'z' },
  ]);
  expect(await reasons(pipeline)).toEqual(['linha  chave_repetida', 'linha  chave_repetida']);
});

// any-response.crash.test.ts runs this property test with 50 cases per variant.
it.each([false, true])(
  'a pipeline still loads a valid response after receiving arbitrary JSON (full snapshots: %s)',
  (full) => answers.surviveAll(full, 2),
);

it('loads a full snapshot whose records have only the key field', () =>
  answers.survives(answers.make('so_chave', true), '[{"id":1},{"id":5}]'));
