/** A workbook may divide one table among several sheets, or keep each month in its own. Only the user knows which. */
import { type DataFile, type InspectOptions, openTable } from '../../files/files.ts';
import { titleKey } from '../../platform/columns/names.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { shellWord } from '../../shared/shell-word.ts';
import type { Recipe } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';

/** Returns a sheet's titles as one text. Undefined if it has no header, no rows, or no table at all. */
const headerOf = async (file: DataFile, options: InspectOptions): Promise<string | undefined> => {
  try {
    await using table = await openTable(file, options);
    for await (const rows of table.batches) {
      if (rows.length > 0) {
        return table.layout?.headerLine ? table.header.map(titleKey).sort().join() : undefined;
      }
    }
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
  return undefined;
};

/** The visible sheets that have the header of the chosen one, which is among them. */
const sheetsWithSameHeader = async (file: DataFile, reader: InspectOptions): Promise<string[]> => {
  await using table = await openTable(file, { sheet: reader.sheet, headerLine: false });
  const visible = (table.assumptions().sheets ?? []).filter(({ hidden }) => !hidden);
  const header = visible.length > 1 && (await headerOf(file, reader));

  const alike: string[] = [];
  for (const { name: sheet } of header ? visible : []) {
    if (sheet === reader.sheet || (await headerOf(file, { ...reader, sheet })) === header) alike.push(sheet);
  }
  return alike;
};

/**
 * Returns the reader's options for each sheet that a load reads from a file.
 * @param isLoaded whether the table has the chosen sheet already
 * @throws ExpectedError if other sheets have the same header, and the table has no answer
 */
export const eachSheet = async (
  { request }: Work,
  recipe: Recipe,
  file: DataFile,
  { reader, isLoaded }: { readonly reader: InspectOptions; readonly isLoaded: boolean },
): Promise<InspectOptions[]> => {
  const isChosen = (request.reader?.sheet ?? recipe.sheet) !== undefined || recipe.sheets === 'open';
  if (!file.format.hasSheets || isChosen || (isLoaded && recipe.sheets !== 'all')) return [reader];

  const alike = await sheetsWithSameHeader(file, reader);
  if (alike.length < 2) return [reader];
  if (recipe.sheets === 'all') return alike.map((sheet) => ({ ...reader, sheet }));

  throw new ExpectedError(
    `${file.name}: the sheets ${alike.map((sheet) => `"${sheet}"`).join(', ')} have the same header, so nothing was loaded. To read them all, pass --all-sheets. To read only one, pass --sheet ${shellWord(reader.sheet ?? '')}. The table remembers the answer`,
    1,
  );
};
