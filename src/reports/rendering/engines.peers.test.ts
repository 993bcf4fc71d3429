import { afterAll, beforeAll } from 'vitest';
import { openReportLake, type ReportLake } from '../../../test/services/builders/report-lake.ts';
import { startTrinoServer, type TrinoServer } from '../../../test/services/servers/trino-server.ts';
import { reportSuite } from '../../../test/services/suites/report-suite.ts';
import { openTrinoEngine } from '../../lake/engines/trino.ts';
import type { LakeEngine } from '../../lake/query/engine.ts';

let fixture: ReportLake;
let trino: TrinoServer;
let engine: LakeEngine;
beforeAll(async () => {
  fixture = await openReportLake();
  trino = await startTrinoServer(fixture.database.url, fixture.folder);
  engine = openTrinoEngine({ url: trino.url, user: 'ana', catalog: 'lake' });
}, 1_800_000);
afterAll(async () => {
  await engine?.close();
  await trino?.stop();
  await fixture.close();
});

reportSuite('a real Trino', async () => ({
  deps: { ...fixture.deps, engine },
  folder: fixture.folder,
  rows: fixture.orders,
}));
