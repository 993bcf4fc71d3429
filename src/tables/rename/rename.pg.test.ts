// @module-tag slow
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Installation, openInstallation } from '../../../test/services/builders/installation.ts';

const [erased, other] = ['52998224725', '11144477735'];

const pipelineFiles = (name: string, balance = 10) => ({
  'pipelines/contas.ts': `export default ({ definePipeline }) => definePipeline({
    name: '${name}', about: 'Accounts', windows: { full: true, every: 'day' }, readers: 'lake', personal: { cpf: { shown: 'masked', erase: 'delete' } },
    source: { kind: 'custom', name: 'core', requestSettings: {},
      read: async () => ({ body: Buffer.from('[{"id":1,"cpf":"${erased}","saldo":5},{"id":2,"cpf":"${other}","saldo":${balance}}]'), address: 'core', next: null }) },
    silver: { key: ['id'], columns: { id: { type: 'int' }, cpf: { type: 'string' }, saldo: { type: 'int' } } },
    gold: [{ name: 'saldos', key: ['id'], sql: 'SELECT id, cpf, saldo FROM silver.${name}' }] });`,
});

const entry = (table: string) => ({
  'consolidations.yml': `${table}: { source: files/inbox, cron: "0 3 1 1 *", domains: files/domains }`,
});

let lake: Installation;

const rowsOf = async (sql: string): Promise<unknown[]> =>
  JSON.parse((await lake.lastro('sql', '--json', sql)).stdout).flatMap(Object.values);

beforeAll(async () => {
  lake = await openInstallation({
    ...pipelineFiles('contas'),
    ...entry('loja.eventos'),
    'files/inbox/1.json': '{"id": 1}',
    'files/inbox/2.json': '{"id": 2}',
    'files/domains/total.sql': '-- key: n\nSELECT count(*)::INT AS n FROM events',
  });
  await lake.pass();
}, 120_000);
afterAll(() => lake[Symbol.asyncDispose]());

it('stops a renamed pipeline, and then moves its history, masks and erasures', {
  timeout: 300_000,
}, async () => {
  const { CERTIFICATE_KEYS } = JSON.parse((await lake.lastro('secrets', 'new', '--json')).stdout);
  Object.assign(lake.settings, { CERTIFICATE_KEYS });
  await lake.lastro('erase', erased, '--reference', 'LGPD-1');
  await expect(lake.lastro('rename', 'contas', 'saldos')).rejects.toThrow('still declares contas');
  const { masks } = (await lake.state())['gold.saldos'] ?? {};

  await lake.write(pipelineFiles('saldos', 20));
  expect(await lake.lastro('plan')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('lastro rename contas saldos'),
  });
  await expect(lake.lastro('pipeline', 'run', 'saldos')).rejects.toThrow('lastro rename contas saldos');

  await lake.lastro('rename', 'contas', 'saldos');
  expect((await lake.state())['gold.saldos']?.masks).toEqual(masks);
  const { runId } = JSON.parse(
    (await lake.lastro('pipeline', 'run', 'saldos', '--refill', '--json')).stdout,
  )[0];

  expect(await rowsOf('SELECT saldo FROM gold.saldos')).toEqual([20]);
  expect(await rowsOf('SELECT saldo FROM silver.saldos_historico')).toContain(10);
  expect((await lake.lastro('tables')).stdout).not.toContain('.contas');

  await lake.lastro('suppression', 'LGPD-1', '--block');
  await lake.write({ 'files/cartoes.csv': 'conta,limite\n1,100\n2,200\n' });
  const link = ['--personal', 'conta:delete:via=silver.saldos.id'];
  await lake.lastro('load', join(lake.config, 'files/cartoes.csv'), '--table', 'loja.cartoes', ...link);
  expect(await rowsOf('SELECT limite::INT FROM loja.cartoes')).toEqual([200]);

  await lake.lastro('pipeline', 'rollback', 'saldos', '--before', runId);
  expect(await rowsOf('SELECT saldo FROM silver.saldos')).toEqual([10]);
});

it('stops a renamed consolidation, and then keeps the events that have left its source', {
  timeout: 300_000,
}, async () => {
  await rm(join(lake.config, 'files/inbox/1.json'));
  await lake.write({ ...entry('loja.brutos'), 'files/inbox/3.json': '{"id": 3}' });

  expect(await lake.pass()).toMatchObject({
    isFailed: true,
    errors: expect.arrayContaining([expect.stringContaining('lastro rename loja.eventos loja.brutos')]),
  });
  expect(await rowsOf('FROM loja.total')).toEqual([2]);

  await lake.lastro('rename', 'loja.eventos', 'loja.brutos');
  const { isFailed, notices } = await lake.pass();
  expect(isFailed).toBe(false);
  expect(notices.join()).not.toContain('loja.eventos');
  expect(await rowsOf('FROM loja.total')).toEqual([3]);
  await expect(lake.lastro('rename', 'loja.eventos', 'loja.brutos')).rejects.toThrow(
    'loja.eventos not found',
  );
});
