/** Turns the chunks of a large CSV file into rows and runs of plain lines, with the runs that other threads have matched. */

import type { Decoder } from '../../platform/io/encoding.ts';
import { chunkBytes } from '../../platform/io/source.ts';
import type { openCsvSplitter } from './csv-records.ts';
import { type LinePattern, openLineCompiler } from './line-pattern.ts';
import type { MatchingAhead } from './matching-ahead.ts';
import type { PlainLines, Row } from './rows.ts';

export type ChunkReader<Item> = {
  /** Returns the items that the file's next chunk completes. @throws FileError */
  readonly write: (chunk: Buffer) => Item[] | Promise<Item[]>;
  readonly end: () => Item[];
};

type ScanOptions = {
  /** Returns the present pattern of a plain line, if there is one. */
  readonly pattern: () => LinePattern | undefined;
  /** The first line that may be plain. */
  readonly fromLine: number;
  readonly ahead: MatchingAhead | undefined;
};

export const openCsvScanner = (
  splitter: ReturnType<typeof openCsvSplitter>,
  decoder: Decoder,
  { pattern, fromLine, ahead }: ScanOptions,
): ChunkReader<Row | PlainLines> => {
  const compile = openLineCompiler();
  let offset = 0;

  const scan = (text: string, isLast = false): (Row | PlainLines)[] => {
    const source = pattern();
    return splitter.scan(text, isLast, source && { match: compile(source), fromLine });
  };

  const write = async (chunk: Buffer): Promise<(Row | PlainLines)[]> => {
    const [source, { encoding }] = [pattern(), decoder];
    const isWhole = chunk.length === chunkBytes && offset % chunkBytes === 0;
    const runs = isWhole && source ? await ahead?.at(offset, { pattern: source, encoding }) : undefined;
    offset += chunk.length;

    const parts: (Row | PlainLines)[][] = [];
    let from = 0;
    for (const { start, end, count } of runs ?? []) {
      if (start > from) parts.push(scan(decoder.write(chunk.subarray(from, start))));
      from = start;

      // The run may lie inside a quoted value, or follow the first accent of another encoding.
      const line = splitter.nextLine();
      if (line === undefined || line < fromLine || decoder.encoding !== encoding) continue;

      parts.push([{ line, count, content: decoder.writeChecked(chunk.subarray(start, end), count) }]);
      splitter.skipLines(count);
      from = end;
    }

    parts.push(scan(decoder.write(chunk.subarray(from))));
    return parts.flat();
  };

  return { write, end: () => scan(decoder.end(), true) };
};
