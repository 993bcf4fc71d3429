import { type DataFile, keepsRowOrder, streamDataFiles, type Table } from '../../lake/lake.ts';
import { sumOf } from '../../shared/sum.ts';
import type { WrittenRows } from '../journal.ts';
import type { Work } from '../work.ts';
import type { Batch, Part } from './relations.ts';
import { dataFileName } from './stored-rows.ts';

export type WrittenPart = {
  readonly rows: number;
  /** The new data files. Those of a batch come with its first file. */
  readonly data: readonly DataFile[];
  readonly places: readonly WrittenRows[];
};

/** Returns a function that takes each file of a load without a key in turn, and writes its rows as data files. */
export const openPartWriter = (
  { deps: { lake }, session, step }: Work,
  table: Table,
): ((part: Part) => Promise<WrittenPart>) => {
  const nextRows = new Map<Batch, { readonly name: string; readonly first: number }>();

  const writeShared = async (batch: Batch, fileNumber: number): Promise<WrittenPart> => {
    const begun = nextRows.get(batch);
    const data = begun ? [] : await streamDataFiles({ lake, session }, table, batch.rows, batch.order);
    const { name, first } = begun ?? { name: data.map(dataFileName).join(), first: 0 };

    const rows = batch.counts.get(fileNumber) ?? 0;
    nextRows.set(batch, { name, first: first + rows });
    return { rows, data, places: rows > 0 ? [{ name, first, rows }] : [] };
  };

  return async ({ input, rows, batch, fileNumber }) => {
    step(`writing ${input.file.name}`, 'statement');
    if (batch && keepsRowOrder(table)) return writeShared(batch, fileNumber);

    const data = await streamDataFiles({ lake, session }, table, rows);
    return { rows: sumOf(data, ({ records }) => records), data, places: data.map(dataFileName) };
  };
};
