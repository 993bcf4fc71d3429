import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { parseConfig } from '../../platform/config.ts';
import { ok } from './finding.ts';
import { withPartnerAlerts } from './partner-alerts.ts';

it('warns about a partner whose address responds while its alert is firing', async () => {
  const database = await testDatabase();
  onTestFinished(() => database.drop());
  const responds = ok('responds');
  const checks = withPartnerAlerts(parseConfig({ DATABASE_URL: database.url }), {
    partners: () => responds,
    'partner people': () => responds,
  });
  expect(await checks['partners']?.()).toEqual(responds);

  await database.pool.query(
    `INSERT INTO alerts (alert_id, name, fingerprint, type, severity, labels, annotations, source, state, since, settled)
     VALUES ('alr_1', 'PartnerAway', 'a', 'application', 'warning', '{"partner":"powers"}', '{}', 'rules', 'firing', now(), false)`,
  );

  expect(await checks['partners']?.()).toMatchObject({
    status: 'warn',
    found: 'calls fail to powers (PartnerAway is firing)',
  });
  expect(await checks['partner people']?.()).toEqual(responds);
});
