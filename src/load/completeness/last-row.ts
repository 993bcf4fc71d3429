// Looks at the end of a text file for signs that it was cut off.

import { type InspectOptions, valueReader } from '../../files/files.ts';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { openDecoder } from '../../platform/io/encoding.ts';
import { chunksOf, type Source, tailOf } from '../../platform/io/source.ts';
import { keepsValue } from '../inputs/conversions.ts';
import { hasLines } from '../inputs/input.ts';
import type { Work } from '../work.ts';
import { type LastReject, lastReject } from '../writing/quarantine.ts';
import type { Part } from '../writing/relations.ts';

/** A file's last row, which was rejected and has no line ending. */
export type UnendedRow = { readonly reason: string; readonly mayBeCut: boolean };

const countLines = async ({ signal }: Work, file: Source, options: InspectOptions): Promise<number> => {
  const decoder = openDecoder(file.name, options);
  let lines = 1;
  let endsWithReturn = false;
  const count = (text: string): void => {
    lines += text.match(/\r\n|\r|\n/g)?.length ?? 0;
    if (endsWithReturn && text.startsWith('\n')) lines--;
    endsWithReturn = text.endsWith('\r');
  };

  for await (const chunk of chunksOf(file)) {
    signal.throwIfAborted();
    count(decoder.write(chunk));
  }
  count(decoder.end());
  return lines;
};

/** A rejection names only the first bad value of its row, so the last cell is converted again. */
const hasValidLastCell = async (
  { session }: Work,
  { input, lastColumn }: Part,
  { cells, relation }: LastReject,
): Promise<boolean> => {
  if (!lastColumn) return false;
  const { reading, type, isKey, readerRejects } = lastColumn;

  const cell = cells.at(-1) ?? null;
  const value = readerRejects.includes(relation) ? valueReader(reading)(cell) : cell;
  // With `--short-rows`, an empty cell may be a missing one.
  if (value === null) return !isKey && !input.file.reader.shortRows;
  if (typeof value !== 'string') return false;
  if (reading.type !== 'string') return true;

  const fits = keepsValue(quoteText(value), { from: 'string', to: type });
  return (await allRows(session.connection, `SELECT 1 WHERE ${fits}`)).length > 0;
};

/** A cut can cause only missing cells, an open quote or document, or a bad value in the last cell. */
const mayBeCut = async (work: Work, part: Part, row: LastReject): Promise<boolean> => {
  if (row.reason === 'extra-cells') return false;

  const hasAllCells = ['value', 'missing-key'].includes(row.reason);
  if (!hasAllCells) return true;

  const isClosedDocument = part.assumptions?.format === 'ndjson';
  return !isClosedDocument && !(await hasValidLastCell(work, part, row));
};

/** @param part a file with rejected rows */
export const findUnendedRow = async (work: Work, part: Part): Promise<UnendedRow | undefined> => {
  const { file } = part.input;
  // In UTF-16, a zero byte may follow the line ending.
  if (!hasLines(part.input) || /[\r\n]\0?$/.test((await tailOf(file, 2)).toString('latin1')))
    return undefined;

  const row = await lastReject(work.session, part);
  if (row.endLine < (await countLines(work, file, file.reader))) return undefined;

  return { reason: row.reason, mayBeCut: await mayBeCut(work, part, row) };
};
