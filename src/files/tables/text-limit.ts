import { stat } from 'node:fs/promises';
import { FileError } from '../../platform/io/file-error.ts';
import type { Source } from '../../platform/io/source.ts';
import { cellText, type Row } from './rows.ts';

const [minLimit, maxExpansion] = [256 * 2 ** 20, 200];

/**
 * Passes a sheet's rows on until their text is far larger than the workbook. Many cells can share one long string.
 * @throws FileError
 */
export async function* withinTextLimit(
  source: Source,
  batches: AsyncGenerator<Row[]>,
): AsyncGenerator<Row[]> {
  const size = 'path' in source ? (await stat(source.path)).size : source.bytes.length;
  let room = Math.max(minLimit, maxExpansion * size);

  for await (const rows of batches) {
    for (const { cells } of rows) {
      for (const cell of cells) room -= cellText(cell).length;
    }
    if (room < 0) {
      throw new FileError(
        'too-large',
        source,
        `the sheet's text is more than ${maxExpansion} times the size of the workbook; save the sheet as CSV`,
      );
    }
    yield rows;
  }
}
