import { titleKey } from '../../platform/columns/names.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { Source } from '../../platform/io/source.ts';
import { isZip, openZip } from '../../platform/io/zip.ts';
import { repeatMerged } from '../tables/merged.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { withinTextLimit } from '../tables/text-limit.ts';
import { readMergedRanges } from '../xlsx/merged.ts';
import { sheetRecords } from '../xlsx/records.ts';
import { readWorkbook, type Sheet } from '../xlsx/workbook.ts';
import type { FileFormat } from './format.ts';

/** Finds a sheet by name or position. The default is the one that was open. @throws FileError */
export const chooseSheet = <One extends Omit<Sheet, 'part'>>(
  source: Source,
  sheets: readonly One[],
  wanted: string | undefined,
): One => {
  const visible = sheets.filter(({ hidden }) => !hidden);
  const sheet =
    wanted === undefined
      ? (visible.find(({ active }) => active) ?? visible[0])
      : (sheets.find(({ name }) => name === wanted) ??
        sheets.find(({ name }) => titleKey(name) === titleKey(wanted)) ??
        sheets[Number(wanted) - 1]);
  if (!sheet) {
    const names = sheets.map(({ name }) => JSON.stringify(name)).join(', ') || 'none';
    const missing = wanted === undefined ? 'no visible sheet' : `no sheet ${JSON.stringify(wanted)}`;
    throw new FileError('no-sheet', source, `${missing}; the sheets for --sheet are: ${names}`);
  }
  return sheet;
};

const openSheet = async (source: Source, options: RecordOptions): Promise<Records> => {
  await using cleanup = new AsyncDisposableStack();
  const zip = cleanup.use(await openZip(source));
  const { maxWorkbookBytes = Infinity, sheet: wanted } = options;
  if (zip.entries.reduce((sum, { size }) => sum + size, 0) > maxWorkbookBytes)
    throw new FileError(
      'too-large',
      source,
      `the workbook is larger than the limit of ${maxWorkbookBytes / 2 ** 20} MB uncompressed`,
    );
  const workbook = await readWorkbook(source.name, zip);
  const { sheets } = workbook;
  const sheet = chooseSheet(source, sheets, wanted);

  const merged = options.repeatMerged ? await readMergedRanges(source.name, sheet) : [];
  const stored = withinTextLimit(source, sheetRecords(source.name, workbook, sheet));
  const batches = merged.length > 0 && options.repeatMerged === true ? repeatMerged(stored, merged) : stored;
  cleanup.defer(async () => void (await batches.return(undefined)));
  const owned = cleanup.move();
  return {
    facts: () => ({
      format: 'xlsx',
      sheet: sheet.name,
      sheets: sheets.map(({ name, hidden }) => ({ name, hidden })),
    }),
    batches,
    merged,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
};

/**
 * The XLSX format. It matches any zip file, because other zip archives are unpacked before format detection.
 */
export const xlsx: FileFormat = {
  label: 'a workbook',
  matches: ({ start }) => isZip(Buffer.from(start, 'latin1')),
  open: openSheet,
  isGrid: true,
  hasSheets: true,
};
