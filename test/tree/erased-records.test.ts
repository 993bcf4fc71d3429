import { expect, it } from 'vitest';
import { codeOf, isTest, isTypeScript, readTree, type SourceFile } from './source-tree.ts';

// Rows reach the lake only through these functions, and records reach the mandates only through `activate`. A file that
// uses one must keep erased records out itself, or be listed below.
const writes =
  /\b(writeDataFiles|streamDataFiles|importDataFile|newDataFile|openUpsert|activate|activateKeepingPowers|commitStaged)\(|\bwriteRows\([\w.]*store/;
const screens = /\bscreen(Rows|Response|Events|Entry)\(/;

/** The writers whose input another file screens, by that file. */
const screenedBy: Record<string, string[]> = {
  'load/writing/erased-rows.ts': ['load/writing/data-files.ts', 'load/writing/upsert.ts'],
  'pipelines/capture/erased-records.ts': ['pipelines/extract/bronze.ts'],
  'pipelines/transform/2-select/lines.ts': [
    'pipelines/transform/2-select/order/known-events.ts',
    'pipelines/transform/3-merge/adopt-files.ts',
    'pipelines/transform/3-merge/on-duckdb.ts',
  ],
  'mandates/apply.ts': ['mandates/store/staging.ts'],
  'mandates/changes/proposal.ts': ['mandates/changes/decide.ts'],
};

/** The files and folders that take nothing from outside, by the reason. */
const exempt: Record<string, string[]> = {
  'implements the writing': ['lake/parquet/', 'lake/upsert/upsert.ts', 'mandates/store/usual-powers.ts'],
  'rewrites stored rows': [
    'lake/privacy/erasure/erase-table.ts',
    'lake/privacy/holds/held-rows.ts',
    'lake/maintenance/compact.ts',
    'lake/maintenance/remove-rows.ts',
    'load/changes/alter.ts',
    'load/changes/undo.ts',
    'load/writing/changes.ts',
    'mandates/erasure/erasure.ts',
  ],
  'derives its rows from screened tables': [
    'lake/cluster/work-tables.ts',
    'lake/drafts/tables.ts',
    'lake/sql-models/on-duckdb.ts',
    'models/batch/write-scores.ts',
    'models/monitoring/score-counts.ts',
    'pipelines/transform/changes/change-table.ts',
    'pipelines/quality/quality-tables.ts',
    'pipelines/transform/4-commit/quarantine.ts',
  ],
  "copies the desk's orders, which an erasure removes at their source": ['insights/export/'],
  'recognises erased orders by their ids': ['archive/'],
};

const listed = [...Object.values(screenedBy), ...Object.values(exempt)].flat();
const isUnder = ({ path }: SourceFile, prefix: string): boolean => path.startsWith(`src/${prefix}`);

const unscreened = (files: readonly SourceFile[]): string[] =>
  files
    .filter(({ text }) => writes.test(text) && writes.test(codeOf(text)) && !screens.test(codeOf(text)))
    .filter((file) => !listed.some((prefix) => isUnder(file, prefix)))
    .map(({ path }) => path);

const sources = (await readTree(['src'])).filter((file) => isTypeScript(file) && !isTest(file.path));

it('every writer of the lake and of mandates keeps erased records out', () => {
  expect(unscreened(sources)).toEqual([]);
});

it('the listed files still write, or still screen', () => {
  const lacks = (pattern: RegExp) => (prefix: string) =>
    !sources.some((file) => isUnder(file, prefix) && pattern.test(file.text));

  expect([...listed.filter(lacks(writes)), ...Object.keys(screenedBy).filter(lacks(screens))]).toEqual([]);
});

it.each(['await writeDataFiles(deps, table, rows);', 'await activate(tx, { rows }, change);'])(
  'a new writer that only calls `%s` is found',
  (text) => {
    expect(unscreened([{ path: 'src/load/sftp.ts', text }])).toEqual(['src/load/sftp.ts']);
  },
);
