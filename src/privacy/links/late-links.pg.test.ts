// @module-tag slow

import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  type CodedBank,
  declarations,
  openCodedBank,
  regina,
  zilda,
} from '../../../test/erasure/coded-bank.ts';
import { jsonResponse, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { openConfiguredLake, type Personal } from '../../lake/lake.ts';
import { definePipeline } from '../../pipelines/define.ts';
import { parseConfig } from '../../platform/config.ts';
import type { Receipt } from '../receipt/receipts.ts';
import type { SuppressionView } from '../suppressions/suppressions.ts';

let bank: CodedBank;
beforeEach(async () => {
  bank = await openCodedBank();
  await bank.loadDeclared('clientes');
});
afterEach(() => bank.close());

const toCustomers = { shown: 'clear', erase: 'delete', via: 'core.clientes.cod_cliente' } as const;

const maintain = async (): Promise<string> => {
  const { stdout, error } = await bank.attempt('table', 'maintain', '--scope', 'metadata');
  expect(error).toBeUndefined();
  return stdout;
};

/** The tables that Zilda's receipt says have stored her. */
const reported = async (): Promise<string[]> => {
  const { storedAgain = [] } = await bank.lastro<Receipt>('report', 'erasure', 'L1');
  return storedAgain.map(({ place }) => place);
};

const counts = async (): Promise<string[]> => {
  const { items } = await bank.lastro<{ items: SuppressionView[] }>('suppression', 'L1');
  return items.flatMap(({ returns }) => returns.map(({ place, records }) => `${place} ${records}`));
};

const loadCards = (): Promise<string> => bank.load('core.cartoes', ['titular,n', '770077,1', '2,2']);

it('maintenance reports the rows that a link in the policy file leads to, once, also after a restore', async () => {
  await loadCards();
  await bank.erase(zilda);
  await maintain();
  expect(await reported()).toEqual([]);

  await bank.setPolicy('core.cartoes', { titular: toCustomers });
  const restore = await bank.snapshots.take();
  expect(await maintain()).toContain('core.cartoes: 1 record of people who were erased (L1)');
  expect(await reported()).toEqual(['core.cartoes']);
  expect(await maintain()).not.toContain('erased');

  await restore();
  await bank.lastro('database', 'restored', '--reason', 'test');
  await maintain();
  expect(await counts()).toEqual(['core.cartoes 1']);

  await bank.erase(zilda);
  await maintain();
  expect(await reported()).toEqual([]);
  expect(await bank.lines('SELECT titular FROM core.cartoes')).toEqual(['2']);
});

it('a link is followed again when a table on its way gets a link', async () => {
  await bank.load('core.contratos', ['contrato,titular', 'ZIL1,770077', 'R1,2']);
  await bank.load('core.avisos', ['id,ct', '1,ZIL1', '2,R1']);
  await bank.erase(zilda);

  const ct = { ...toCustomers, via: 'core.contratos.contrato' };
  const declare = async (more: object): Promise<void> => {
    const tables = { '*': { about: '' }, 'core.avisos': { about: '', personal: { ct } }, ...more };
    bank.env['LAKE_POLICIES'] = await bank.file('policies.json', JSON.stringify({ purposes: {}, tables }));
    await maintain();
  };
  await declare({});
  await declare({ 'core.contratos': { about: '', personal: { titular: toCustomers } } });

  expect(await reported()).toEqual(['core.avisos', 'core.contratos']);
});

it("a link that only the erasure's policy file lacked is searched again", async () => {
  await loadCards();
  await bank.setPolicy('core.cartoes', { titular: toCustomers });
  await bank.attempt('erase', regina, '--reference', 'L0');
  await maintain();

  await bank.setPolicy('core.cartoes', {});
  await bank.erase(zilda);
  await bank.setPolicy('core.cartoes', { titular: toCustomers });
  await maintain();

  expect(await reported()).toEqual(['core.cartoes']);
});

it("a blocked person's row that must be retained does not hide her other row", async () => {
  await bank.load('core.cartoes', ['titular,fim', '770077,2001-01-01', '770077,2999-01-01']);
  await bank.erase(zilda, '--block');

  await bank.setPolicy('core.cartoes', { titular: { ...toCustomers, retain: { from: 'fim', days: 1 } } });
  await maintain();

  expect(await reported()).toEqual(['core.cartoes']);
});

it('a second link reports a table in which her erasure kept a row', async () => {
  const rows = ['contrato,cod_cliente,avalista,fim', 'Z,770077,,2999-01-01', 'R,2,770077,2001-01-01'];
  await bank.load('core.contratos', rows, ...declarations.contratos, '--retain', 'fim:1825');
  await bank.erase(zilda);

  await bank.setPolicy('core.contratos', { avalista: { ...toCustomers, erase: 'anonymise' } });
  await maintain();
  expect([await reported(), await counts()]).toEqual([['core.contratos'], ['core.contratos 1']]);

  await bank.erase(zilda);
  expect(await reported()).toEqual([]);
});

it('the first search after an upgrade reports neither kept rows nor, twice, those that a load reported', async () => {
  await bank.reload('contratos', [], ...declarations.contratos, '--retain', 'fim:1825');
  await bank.loadDeclared('pagamentos');
  await bank.erase(zilda);
  await bank.load(
    'core.cartoes',
    ['titular,n', '880088,1'],
    '--personal',
    `titular:delete:via=${toCustomers.via}`,
  );
  await bank.load('core.pagamentos', ['id,contrato,nota', '5,ZIL2,nova'], '--append');
  const before = [await reported(), await counts()];
  expect(before).toEqual([['core.cartoes'], ['core.cartoes 1', 'core.pagamentos 1']]);

  await bank.pool().query('DELETE FROM screened_links');
  await maintain();

  expect([await reported(), await counts()]).toEqual(before);
});

it.each(['definition', 'policy file'])(
  "a link in the %s reports a row that only a pipeline's history has",
  async (place) => {
    const records = [
      { id: 'a', holder: 770077 },
      { id: 'b', holder: 2 },
    ];
    const opened = await openConfiguredLake({ config: parseConfig(bank.env), pool: bank.pool() });
    await using stack = new AsyncDisposableStack();
    stack.defer(opened.close);
    const fixture = await pipelineFixture(bank.pool(), {
      lake: opened.lake,
      api: () => jsonResponse(records),
    });
    stack.defer(fixture.close);

    const run = async (personal: Personal, refill = true): Promise<void> => {
      const pipeline = definePipeline({
        name: 'cards',
        about: 'Cards',
        personal,
        source: { kind: 'http', base: { env: 'X', default: 'https://crm.example' }, path: '/cards' },
        windows: { full: true, every: 'day' },
        silver: {
          rules: 'common',
          columns: { id: { type: 'string' }, holder: { type: 'long' } },
          key: ['id'],
        },
      });
      fixture.setClock(new Date(fixture.deps.clock().getTime() + 86_400_000).toISOString());
      const { windows } = await fixture.run(pipeline, { refill }, { env: bank.env });
      expect(windows.flatMap(({ error }) => error ?? [])).toEqual([]);
    };

    await run({});
    records[0] = { id: 'a', holder: 2 };
    await run({});
    await bank.erase(zilda);

    expect(await bank.lines('SELECT holder FROM silver.cards_historico')).toEqual(['770077']);

    if (place === 'definition') {
      await run({ holder: toCustomers }, false);
    } else {
      await bank.setPolicy('silver.cards', { holder: toCustomers });
    }
    await maintain();

    expect(await reported()).toEqual(['silver.cards']);
  },
);
