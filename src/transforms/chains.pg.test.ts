// @module-tag slow
// @module-tag extended
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import { writeFiles } from '../../test/services/builders/transforms.ts';
import { findingOf } from '../alerts/findings.ts';
import { commandGroups } from '../entry/commands/groups.ts';
import type { Flow } from '../flows/schema.ts';
import { watchTransformAlerts } from './jobs.ts';

let desk: Desk;
const at = (path: string): string => join(desk.home, 'user', path);

const lastro = async (command: string, ...args: string[]): Promise<string> => {
  const group = await commandGroups[command]?.load();
  if (!group) throw new Error(`unknown command ${command}`);

  const env = {
    DATABASE_URL: desk.databaseUrl,
    LASTRO_HOME: desk.home,
    LASTRO_TRANSFORMS: at('transforms'),
    LASTRO_PIPELINES: at('pipelines'),
  };
  return (await runCommand(group.register, [command, ...args], { pool: desk.db, env })).stdout;
};

const linesOf = async (sql: string): Promise<string[]> =>
  (await lastro('sql', sql, '--format', 'csv')).trim().split(/\r?\n/).slice(1);

const load = async (file: string): Promise<string> =>
  JSON.parse(await lastro('load', at(file), '--table', 'loja.vendas', '--personal', 'cpf:delete', '--json'))
    .runId;

const consolidate = (domains = 'domains'): Promise<string> =>
  lastro('consolidate', at('inbox'), '--table', 'kc.eventos', '--domains', at(domains));

// Each table feeds the next: loja.vendas → loja.copia (transform) → gold.soma → loja.dobro (transform) → kc.com_extras
// (a consolidation's SQL model) → loja.fim (transform). kc.com_extras also reads kc.extras, so refreshing those two in
// alphabetical order would be wrong.
beforeAll(async () => {
  desk = await openDesk({ worker: false });
  await writeFiles(at(''), {
    'a.csv': 'id,cpf,valor\n1,529.982.247-25,10\n2,111.444.777-35,20\n3,111.444.777-35,40\n',
    'b.csv': 'id,cpf,valor\n4,111.444.777-35,100\n',
    'inbox/1.json': '{"extra": 1000}',
    'transforms/loja/copia.sql':
      '-- partition: id\n-- readers: CRD01\nSELECT id, cpf, valor FROM loja.vendas',
    'transforms/loja/dobro.sql':
      '-- about: O dobro\n-- readers: CRD01\nSELECT 2 * n AS n FROM gold.soma\n-- alert: alto (critical)\nFROM result WHERE n > 100',
    'domains/extras.sql': "-- key: n\nSELECT sum((payload ->> 'extra')::INT) AS n FROM events",
    'domains/com_extras.sql': '-- key: n\nSELECT e.n + d.n AS n FROM kc.extras e, loja.dobro d',
    'pipelines/meio.ts': `export default ({ definePipeline }) => definePipeline({
      name: 'meio', about: 'A gold table between two files', windows: { full: true, every: 'day' },
      source: { kind: 'custom', name: 'none', read: async () => ({ body: Buffer.from('[]'), address: 'none', next: null }) },
      silver: { columns: { id: { type: 'long' } }, key: ['id'] },
      gold: [{ name: 'soma', key: ['n'], sql: 'SELECT sum(valor)::INT AS n FROM loja.copia' }] });`,
  });

  await load('a.csv');
  await lastro('transform', 'run');
  await consolidate();
  await writeFiles(at(''), { 'transforms/loja/fim.sql': 'FROM kc.com_extras' });
}, 120_000);
afterAll(() => desk.close());

it("reports a firing alert to the alert rules and the portal, and masks a source's personal column", async () => {
  watchTransformAlerts(desk.parts);
  const labels = { table: 'loja.dobro', alert: 'alto', key: '', severity: 'critical' };
  const gauge = await desk.parts.metrics.getSingleMetric('lastro_transform_alert')?.get();
  expect(gauge?.values).toEqual([{ labels, value: 1 }]);
  expect(await findingOf(desk.db, { name: 'TransformAlert', labels })).toBe(
    'Valores: n = 140\nLinhas encontradas: 1',
  );

  const as = await desk.token('CRD01', 'lake:read ops:read');
  const { body } = await desk.call<{ items: Flow[] }>('GET', '/v1/flows', { as });
  expect(body.items[0]).toMatchObject({
    kind: 'transform',
    name: 'loja.dobro',
    about: 'O dobro',
    failingChecks: [{ name: 'alto' }],
  });

  const { text } = await desk.call('POST', '/v1/sql', {
    as,
    body: { sql: 'SELECT cpf FROM loja.copia WHERE id = 1' },
  });
  expect(text).toContain('***');
  expect(text).not.toMatch(/529\.?982/);
});

it('refreshes files, gold and domains in order after a load, a rollback, a deletion and an erasure', {
  timeout: 240_000,
}, async () => {
  const refreshed = async (): Promise<string[]> => {
    await lastro('transform', 'run');
    await consolidate();
    await lastro('transform', 'run');
    return linesOf('FROM loja.fim');
  };

  const runId = await load('b.csv');
  expect(await refreshed()).toEqual(['1340']);
  await lastro('load', 'rollback', runId);
  expect(await refreshed()).toEqual(['1140']);
  await lastro('table', 'delete', 'loja.vendas', '--where', 'id = 3');
  expect(await refreshed()).toEqual(['1060']);
  await lastro('erase', '52998224725', '--reference', 'LGPD-1');
  expect(await refreshed()).toEqual(['1040']);
  expect(await linesOf('SELECT id FROM loja.copia')).toEqual(['2']);

  await writeFiles(at(''), { 'inbox/2.json': '{"extra": 500}' });
  const [undone = ''] = /run_\w+/.exec(await consolidate()) ?? [];
  expect(await linesOf('FROM kc.com_extras')).toEqual(['1540']);
  await lastro('consolidate', 'rollback', undone, '--domains', at('domains'));
  expect(await linesOf('FROM kc.com_extras')).toEqual(['1040']);
});

it('refuses a domain that would send protected rows to Kafka, and a cycle across the three kinds', async () => {
  await writeFiles(at(''), {
    'leak/vazado.sql': '-- key: id\n-- feedback: changes\nSELECT id, cpf FROM loja.copia',
    'transforms/loja/copia.sql': 'SELECT n AS valor FROM kc.com_extras',
  });

  await expect(consolidate('leak')).rejects.toThrow(
    'where the masks and row filter of loja.copia would not apply',
  );
  await expect(lastro('transform', 'run', 'loja.copia')).rejects.toThrow(
    'loja/copia.sql:1: circular dependency: loja.copia reads kc.com_extras reads loja.dobro reads gold.soma reads loja.copia',
  );
});
