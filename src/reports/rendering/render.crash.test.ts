import { afterAll, beforeAll } from 'vitest';
import { openReportLake, type ReportLake } from '../../../test/services/builders/report-lake.ts';
import {
  emulatedEngines,
  onEngine,
  openReportEngineFixture,
  type ReportEngineFixture,
} from '../../../test/services/suites/report-engines.ts';
import { reportPdfSuite } from '../../../test/services/suites/report-pdf-suite.ts';
import { reportSuite } from '../../../test/services/suites/report-suite.ts';

let lake: ReportLake;
let engines: ReportEngineFixture;
beforeAll(async () => {
  lake = await openReportLake();
  engines = await openReportEngineFixture();
});
afterAll(async () => {
  await lake.close();
  await engines.close();
});

const ofLake = () => ({ deps: lake.deps, folder: lake.folder, rows: lake.orders });
reportSuite('files of the lake', async () => ofLake(), [{ formats: ['ndjson', 'csv', 'json', 'parquet'] }]);
reportPdfSuite(ofLake);
for (const [name, open] of emulatedEngines) reportSuite(name, () => onEngine(engines, open));
