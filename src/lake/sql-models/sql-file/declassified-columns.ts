/** Reads the lines `-- declassify COLUMN: REASON`, of which a file may have one for each column. */
import { LineError } from './errors.ts';
import type { Parts } from './split.ts';

const pattern = /^\s*--\s*declassify\s+("[^"]+"|[\p{L}\d_]+(?:\s*,\s*[\p{L}\d_]+)*)\s*:\s*(.*?)\s*$/u;

/** Returns the reasons by lower-case column name. @throws LineError */
export const readDeclassifiedColumns = ({ query, sections }: Parts): Record<string, string> => {
  const reasons = new Map<string, string>();

  for (const line of [...query, ...sections.flatMap(({ lines }) => lines)]) {
    const [, written, reason] = pattern.exec(line.text) ?? [];
    if (written === undefined) {
      continue;
    }

    if (!query.includes(line)) {
      throw new LineError(`move \`-- declassify ${written}:\` to the top of the file`, line.number);
    }
    if (written.includes(',') || !reason) {
      throw new LineError('write one `-- declassify COLUMN: REASON` for each column', line.number);
    }
    reasons.set(written.replaceAll('"', '').toLowerCase(), reason);
  }
  return Object.fromEntries(reasons);
};
