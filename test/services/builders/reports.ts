import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ProduceInput, ProduceOptions, ReportMaker } from '../../../src/reports/contract.ts';

export type GeneratedReport = { readonly orderId: string | undefined; readonly at: number };

/**
 * Returns a stub report generator that writes ten rows without a lake. `before` runs for each report, and may
 * block or throw.
 */
export const smallReports = (
  before: (input: ProduceInput, options: ProduceOptions) => Promise<void> | void = () => {},
): ReportMaker & { readonly made: GeneratedReport[] } => {
  const made: GeneratedReport[] = [];
  return {
    made,
    produce: async (input, options) => {
      options.progress?.({ rows: 0, expectedRows: 10 });
      await before(input, options);
      options.signal.throwIfAborted();
      const path = join(options.folder, 'report.csv');
      const text = textOf(input);
      await writeFile(path, text);
      made.push({ orderId: input.request.parameters.orderId, at: performance.now() });
      return {
        path,
        rows: 10,
        expectedRows: 10,
        bytes: Buffer.byteLength(text),
        sha256: createHash('sha256').update(text).digest('hex'),
        contentType: 'text/csv; charset=utf-8',
        snapshotId: '1',
        coverage: { until: new Date().toISOString(), sources: ['archive'] },
      };
    },
  };
};

/** Returns a stub report's content, which depends only on the request and the viewer's rights. */
export const textOf = ({ request, viewer }: Pick<ProduceInput, 'request' | 'viewer'>): string =>
  Array.from(
    { length: 10 },
    (_, row) => `${row},${request.parameters.orderId ?? request.parameters.areaId},${viewer.unmasked}\n`,
  ).join('');

/** Sleeps for `ms`, or until the report's signal aborts. */
export const pause = (ms: number, { signal }: ProduceOptions): Promise<void> =>
  sleep(ms, undefined, { signal });

/** Returns a request for the `order-events` report, which a bank department (area) is allowed to request. */
export const eventsOf = (orderId: string, change: object = {}) => ({
  kind: 'order-events',
  parameters: { orderId },
  format: 'csv',
  purpose: 'Atender pedido do cliente',
  ...change,
});
