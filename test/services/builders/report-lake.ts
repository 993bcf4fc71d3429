import { join } from 'node:path';
import { makeArchivedOrders } from '../../../sandbox/archived-orders.ts';
import { openFileCache } from '../../../src/lake/file-cache.ts';
import type { ProduceDeps } from '../../../src/reports/contract.ts';
import type { SourceRow } from '../suites/report-oracle.ts';
import { type LakeFixture, openLakeFixture } from './lake-fixture.ts';

export type ReportLake = LakeFixture & { readonly deps: ProduceDeps; readonly orders: SourceRow[] };

/** A select list that converts timestamps to epoch milliseconds, as the oracle expects. */
export const instantsAsNumbers =
  '* REPLACE (epoch_ms(data_criacao)::DOUBLE AS data_criacao, epoch_ms(arquivado_em)::DOUBLE AS arquivado_em)';

/**
 * Options for generating the archived test orders. A third contain hostile values, such as spreadsheet
 * formulas, and the orders span four data files so that a report reads several.
 */
export const reportOrders = { count: 90, months: 2, areas: 2, hostileEvery: 3 };

/** Opens a lake of archived orders, with the dependencies for producing reports. */
export const openReportLake = async (): Promise<ReportLake> => {
  const fixture = await openLakeFixture();
  const { lake, session } = fixture;
  const files = await openFileCache({ store: lake.store, folder: '', maxBytes: 0 });
  await makeArchivedOrders({ pool: fixture.database.pool, lake, session, files }, reportOrders);
  const orders = await fixture.rows('ordens.ordens_arquivadas', {}, `SELECT ${instantsAsNumbers} FROM t`);
  return {
    ...fixture,
    deps: { lake, files, limits: { temporaryParent: join(fixture.folder, 'reports') } },
    orders: orders as unknown as SourceRow[],
  };
};
