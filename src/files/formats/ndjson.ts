import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { chunksOf, type Source } from '../../platform/io/source.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { type Row, tableLimits } from '../tables/rows.ts';
import type { FileFormat } from './format.ts';
import { openJsonRows, type ReadMembers } from './json-rows.ts';

/** Opens a file with one JSON object per line as a table. @throws FileError while the batches are read */
export const openJsonLines = async (
  source: Source,
  options: RecordOptions,
  readMembers?: ReadMembers,
): Promise<Records> => {
  const decoder = openDecoder(source.name, options);
  const { header, rowOf } = openJsonRows(source.name, readMembers);
  let line = 0;
  const toRows = (written: string): Row[] => {
    line++;
    const text = written.trim();
    return text === '' ? [] : [rowOf(text, line)];
  };

  async function* read(): AsyncGenerator<Row[]> {
    let rest = '';
    for await (const chunk of chunksOf(source)) {
      // A CR at the end may be half of a CRLF.
      const lines = (rest + decoder.write(chunk)).split(/\r\n|\n|\r(?!$)/);
      rest = lines.pop() ?? '';
      yield lines.flatMap(toRows);
      if (rest.length > tableLimits.rowLength)
        throw new FileError(
          'too-large',
          { name: source.name, line: line + 1 },
          `the line is longer than the limit of ${tableLimits.rowLength} characters`,
        );
    }
    yield (rest + decoder.end()).split(/\r\n|\n|\r/).flatMap(toRows);
  }

  const batches = read();
  return {
    header,
    batches,
    facts: () => ({ format: 'ndjson', encoding: decoder.encoding }),
    [Symbol.asyncDispose]: async () => void (await batches.return(undefined)),
  };
};

export const ndjson: FileFormat = {
  label: 'a file of JSON lines',
  matches: ({ name }) => /\.(ndjson|jsonl)(\.gz)?$/i.test(name),
  open: openJsonLines,
  isSparse: true,
};
