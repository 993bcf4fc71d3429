import { mkdtemp, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ProduceDeps, ReportFormat } from '../../../src/reports/contract.ts';
import { produceReport } from '../../../src/reports/reports.ts';
import { columnsOf, difference, reportCases } from './report-cases.ts';
import { readReport } from './report-files.ts';
import { expectedRows, type SourceRow } from './report-oracle.ts';

/** The report suite's fixture: the report dependencies, including the engine, and the archive's rows. */
export type ReportSuiteFixture = {
  readonly deps: ProduceDeps;
  readonly rows: readonly SourceRow[];
  readonly folder: string;
  readonly scratch?: string;
  readonly close?: () => Promise<void>;
};

/** Selects the reports to test: formats, kinds (default: all) and masking modes (default: both). */
export type ReportChoice = {
  readonly formats: readonly ReportFormat[];
  readonly kinds?: readonly string[];
  readonly unmasked?: readonly boolean[];
};

/**
 * Two report kinds that together have every column type, enough to reveal how a file format or protocol
 * changes values.
 */
export const everyType = { kinds: ['area-orders', 'participant-events'], unmasked: [true] } as const;

const everyKindAndFormat: readonly ReportChoice[] = [
  { formats: ['ndjson'] },
  { formats: ['csv', 'json', 'parquet'], ...everyType },
];

/** Tests that reports over hostile values match the independent oracle. */
export const reportSuite = (
  name: string,
  open: () => Promise<ReportSuiteFixture>,
  choices: readonly ReportChoice[] = everyKindAndFormat,
): void => {
  describe(`reports on ${name}`, () => {
    let fixture: ReportSuiteFixture;
    beforeAll(async () => {
      fixture = await open();
    });
    afterAll(() => fixture.close?.());

    const check = async (kind: string, format: ReportFormat, unmasked: boolean): Promise<void> => {
      const found = reportCases(fixture.rows).find((one) => one.kind === kind);
      if (!found) throw new Error(`no case of ${kind}`);
      const { parameters, ...choice } = found;
      const folder = await mkdtemp(join(fixture.folder, 'file-'));
      const produced = await produceReport(
        fixture.deps,
        {
          request: { kind, parameters, format, options: {} },
          viewer: { areas: 'all', clients: 'all', unmasked, scopes: [] },
          asOf: new Date('2026-11-25T12:00:00Z'),
        },
        {
          folder,
          signal: new AbortController().signal,
          ...(fixture.scratch === undefined ? {} : { scratch: fixture.scratch }),
        },
      );
      const expected = expectedRows(kind, fixture.rows, { ...choice, unmasked });
      expect(expected.length, `${kind}: the case is empty`).toBeGreaterThan(0);
      const rows = await readReport(produced.path, format, columnsOf(kind));
      expect(difference(rows, expected), `${kind} ${format} unmasked=${unmasked}`).toEqual({
        missing: [],
        foreign: [],
      });
      expect(produced).toMatchObject({ rows: expected.length, expectedRows: expected.length });
      expect(await readdir(folder)).toEqual([`${kind}.${format}`]);
      expect(produced.bytes).toBe((await stat(produced.path)).size);
    };

    it.each(choices.flatMap(({ formats, ...choice }) => formats.map((format) => ({ format, ...choice }))))(
      'produces $format reports whose rows match the orders that they were generated from',
      async ({ format, kinds = reportCases([]).map(({ kind }) => kind), unmasked = [false, true] }) => {
        for (const kind of kinds) for (const each of unmasked) await check(kind, format, each);
      },
    );
  });
};
