// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, test } from 'vitest';
import giro from '../../examples/models/giro-pj.ts';
import { type CreditLake, openCreditPortfolio } from '../../test/models/credit-lake.ts';
import { openAlertWatch } from '../../test/services/builders/alert-watch.ts';
import { expireSnapshots } from '../lake/maintenance/expire.ts';
import { silentLog } from '../platform/log.ts';
import { openMetrics } from '../platform/metrics.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { modelKit } from './definition/define.ts';
import { reproduceVersion, trainModel } from './lifecycle/train.ts';
import { openModelMetrics } from './monitoring/metrics.ts';
import { monitorModel } from './monitoring/monitor.ts';
import { currentSnapshots } from './training/people.ts';
import type { TrainDeps } from './training/train-deps.ts';
import { promote } from './versions/roles.ts';

const model = giro(modelKit);

let lake: CreditLake;
let deps: TrainDeps;
let close: () => Promise<void>;
beforeAll(async () => {
  // Later applications would have no matured outcome by the tests' as-of dates, so they are not generated.
  const days = { from: '2024-12-01', to: '2026-08-31', lastApplication: '2026-02-15' };
  ({ lake, deps, close } = await openCreditPortfolio(days));
});
afterAll(() => close?.());

test('reproduces a version from its tagged snapshots after the table has changed', async () => {
  const { version, role } = await trainModel(deps, model, { asOf: '2025-10-01', reason: 'teste' });
  expect({ role, objections: version.objections }).toEqual({ role: null, objections: [] });
  expect(version.evaluation.auc).toBeGreaterThan(0.75);
  // Add rows, then expire every snapshot that is not tagged.
  const table = 'gold.resultados_credito';
  await lake.test.add(table, `(SELECT 'p-x' AS proposta_id, DATE '2026-01-01' AS data_contrato)`);
  await expireSnapshots({ ...lake.lake, clock: () => new Date(Date.now() + 1e10) }, table, {
    olderThan: new Date(Date.now() + 9e9),
  });
  const { expected, found } = await reproduceVersion(deps, version);
  expect(found).toBe(expected);
  await transaction(deps.pool, (tx) =>
    promote(deps, tx, version, { by: 'ana', reason: 'primeira', at: new Date() }),
  );
});

test('raises a critical alert and asks for retraining once matured loans show a lasting rise in defaults', async () => {
  const found = await monitorModel(deps, model.name, { asOf: '2026-08-01' });
  const { alerts = [], figures = [] } = found?.report ?? {};
  expect(alerts).toContainEqual(expect.objectContaining({ month: '2025-12-01', severity: 'critical' }));
  expect(found?.retrain).toMatch(/real/);
  // Later months have no actual figures, because their outcomes are immature.
  expect(figures.filter(({ real }) => real !== null).at(-1)?.month).toBe('2025-12-01');
  const { rows } = await deps.pool.query(`SELECT tipo FROM mensagens ORDER BY transacao, sequencia`);
  expect(rows.map(({ tipo }) => tipo)).toEqual(['model.trained', 'model.promoted', 'model.alert']);
  const counts = ['gold.monitor_modelos', 'gold.monitor_grupos']
    .map((table) => `SELECT sum(pessoas), sum(bons + maus + imaturos) FROM ${table} WHERE modelo = 'giro_pj'`)
    .join(' UNION ALL ');
  const [all, byGroup] = (await Array.fromAsync(lake.engine.query(counts))).flatMap(({ rows: some }) => some);
  expect(all).toEqual(byGroup);
  const metrics = openMetrics('test');
  openModelMetrics({ db: deps.pool, metrics, log: silentLog() });
  const watch = await openAlertWatch({ db: deps.pool, metrics });
  expect(await watch.notifiedWithinAMinute()).toContainEqual(
    expect.stringContaining('dora [Crítico] O modelo de crédito giro_pj precisa de atenção'),
  );
  await watch.close();
});

test('rejects SQL that cannot be pinned to snapshots: a view or an AT clause', async () => {
  const snapshots = (applications: string) => currentSnapshots(deps, { ...model, applications });
  await deps.pool.query(`INSERT INTO lake_views VALUES ('gold.vista', 'x', 'SELECT 1')`);
  await expect(snapshots('FROM gold.vista')).rejects.toThrow('query its underlying tables');
  await expect(snapshots("FROM gold.variaveis_credito AT (TIMESTAMP => '2026-01-01')")).rejects.toThrow(
    '--as-of',
  );
});
