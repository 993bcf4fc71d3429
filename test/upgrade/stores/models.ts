import assert from 'node:assert/strict';
import { join } from 'node:path';
import { queryHome } from '../database.ts';
import { type Lastro, put, type Site, words } from '../driver.ts';
import type { Store } from './store.ts';

const applicationOf = (n: number) => {
  const score = 300 + ((n * 7919) % 600);
  const day = `2025-${String(1 + (n % 12)).padStart(2, '0')}-${String(1 + (n % 27)).padStart(2, '0')}`;

  return { id: `p${n}`, day, score, bad: ((n * 104_729) % 997) / 997 < (900 - score) / 1_200 };
};

const id = "document ->> '$.id' AS proposta_id";
const day = "CAST(document ->> '$.day' AS DATE)";

const definition = {
  name: 'kept',
  about: 'A made-up portfolio',
  area: 'CRD01',
  months: 6,
  approve: { from: 500 },
  applications: `SELECT ${id}, ${day} AS data_proposta, CAST(document ->> '$.score' AS INTEGER) AS pontuacao FROM kept.credit`,
  contracts: `SELECT ${id}, ${day} AS data_contrato,
      CASE WHEN (document ->> '$.bad') = 'true' THEN ${day} + 90 END AS data_inadimplencia FROM kept.credit`,
  variables: {
    pontuacao: { kind: 'number', trend: 'falling', reason: 'Pontuação no bureau', source: 'bureau' },
  },
};

export const writeModel = (site: Site): void => {
  const applications = Array.from({ length: 4_000 }, (_, n) => `${JSON.stringify(applicationOf(n))}\n`);
  put(site, 'inputs/credit/all.ndjson', applications.join(''));

  const file = `export default ({ defineModel }) => defineModel(${JSON.stringify(definition)});\n`;
  put(site, 'inputs/models/kept.mjs', file);
  site.env.LASTRO_MODELS = join(site.folder, 'inputs/models');
};

export const trainModel = async ({ text }: Lastro): Promise<void> => {
  await text(...words('consolidate inputs/credit --table kept.credit'));
  await text(...words('model train kept --as-of 2026-08-01'));
};

const decide = async ({ call }: Lastro, applicationId: string) => {
  const body = { applicationId, amountCents: 100_000, variables: { pontuacao: 640 } };
  const { decisionId, version, score, decision } = await call('POST', '/v1/models/kept/decisions', {
    scope: 'models:decide',
    body,
  });

  return { decisionId, result: { version, score, decision } };
};

/** Trains a model on applications without dates and unpins it, which stores a hash of each application's key. */
const unpinUndatedModel = async ({ site, text }: Lastro): Promise<void> => {
  const loans = Array.from(
    { length: 400 },
    (_, n) => `${n},${n % 10},${Number(n % 10 > 6 || n % 13 === 0)}\n`,
  );
  put(site, 'inputs/treino.csv', `id,atrasos,mau\n${loans.join('')}`);
  await text(...words('load inputs/treino.csv --table kept.treino'));

  await text(...words('model new treino --from kept.treino --target mau --folder inputs/models'));
  await text(...words('model train treino'));
  await text(...words('model unpin treino --reason LGPD-5'));

  const keysSql =
    "SELECT model, cardinality(string_to_array(key_hashes, ',')) AS keys FROM model_training_keys";
  assert.deepEqual(await queryHome(site, keysSql), [{ model: 'treino', keys: loans.length }]);
};

/** A credit model's champion, one of its decisions, its retirement, and the training keys of an unpinned version. */
export const models: Store<Awaited<ReturnType<typeof decide>>> = {
  since: '0.2.0',
  isServed: true,
  prepare: writeModel,

  fill: async (old) => {
    await trainModel(old);
    await old.text(...words('model promote kept 1 --reason primeira'));

    return decide(old, 'p-1');
  },

  read: async ({ text, call }, { decisionId, result }) => {
    await text(...words('model reproduce kept 1'));

    const { version, score, decision } = await call('GET', `/v1/decisions/${decisionId}`, {
      scope: 'models:read',
    });
    assert.deepEqual({ version, score, decision }, result);
  },

  write: async (current, { result }) => {
    assert.deepEqual((await decide(current, 'p-2')).result, result);

    await current.text(...words('model retire kept --reason encerrado'));
    await current.text(...words('model promote kept 1 --reason retomado'));
    assert.deepEqual((await decide(current, 'p-3')).result, result);

    await unpinUndatedModel(current);
  },
};
