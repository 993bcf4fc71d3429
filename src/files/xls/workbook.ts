import type { MergedRange } from '../tables/merged.ts';
import type { Cell, Row } from '../tables/rows.ts';
import { cellFormat, numberCell } from '../xlsx/formats.ts';
import type { Sheet, Workbook } from '../xlsx/workbook.ts';
import { type BiffRecord, recordIds as ids, recordsAt, stringAt, stringsOf } from './records.ts';

type BiffSheet = Omit<Sheet, 'part'> & { readonly offset: number };
type BiffWorkbook = Omit<Workbook, 'sheets'> & { readonly sheets: readonly BiffSheet[] };

const biff8 = 0x600;
const maxColumns = 256;

/** Reads everything except the cells. Returns undefined for a workbook that has a password or predates Excel 97. */
export const readGlobals = (stream: Buffer): BiffWorkbook | undefined => {
  const codes = new Map<number, string>();
  const styles: number[] = [];
  const tabs: BiffRecord[] = [];
  let [strings, activeTab, from1904] = [[] as string[], 0, false];

  for (const record of recordsAt(stream, 0)) {
    const { id, data } = record;
    if (id === ids.filePass || (id === ids.bof && data.readUInt16LE(0) !== biff8)) return undefined;

    if (id === ids.date1904) from1904 = data[0] === 1;
    else if (id === ids.window1) activeTab = data.readUInt16LE(10);
    else if (id === ids.format) codes.set(data.readUInt16LE(0), stringAt(record, 2));
    else if (id === ids.xf) styles.push(data.readUInt16LE(2));
    else if (id === ids.boundSheet) tabs.push(record);
    else if (id === ids.sst) strings = stringsOf(record, 8).take(data.readUInt32LE(4)).toArray();
  }

  const sheets = tabs.flatMap((tab, at) => {
    const isWorksheet = tab.data[5] === 0;
    const hidden = (tab.data.readUInt8(4) & 3) !== 0;
    return isWorksheet
      ? [{ name: stringAt(tab, 6, 1), hidden, active: at === activeTab, offset: tab.data.readUInt32LE(0) }]
      : [];
  });
  return { sheets, strings, from1904, formats: styles.map((id) => cellFormat(id, codes.get(id))) };
};

const double = Buffer.alloc(8);

/** Decodes an RK number: 30 bits of an integer or of a double, perhaps in hundredths. */
const rkValue = (rk: number): number => {
  double.writeInt32LE(rk & ~3, 4);
  return (rk & 2 ? rk >> 2 : double.readDoubleLE()) / (rk & 1 ? 100 : 1);
};

const errors: Readonly<Record<number, string>> = {
  0: '#NULL!',
  7: '#DIV/0!',
  15: '#VALUE!',
  23: '#REF!',
  29: '#NAME?',
  36: '#NUM!',
  42: '#N/A',
};

const booleanOrError = (value: number, isError: boolean): Cell =>
  isError
    ? { kind: 'error', text: errors[value] ?? '#ERROR!' }
    : { kind: 'boolean', text: String(value !== 0) };

/** The values in a record, for consecutive columns. A formula's text follows in a record of its own. */
const cellsOf = (record: BiffRecord, { formats, from1904, strings }: BiffWorkbook): Cell[] => {
  const { id, data } = record;
  const number = (value: number, styleAt = 4): Cell =>
    numberCell(String(value), formats[data.readUInt16LE(styleAt)], from1904);

  switch (id) {
    case ids.number:
      return [number(data.readDoubleLE(6))];
    case ids.rk:
    case ids.mulRk:
      return Array.from({ length: (data.length - 4) / 6 }, (_, at) =>
        number(rkValue(data.readInt32LE(6 + 6 * at)), 4 + 6 * at),
      );
    case ids.labelSst:
      return [strings[data.readUInt32LE(6)] ?? { kind: 'error', text: 'a missing string' }];
    case ids.label:
    case ids.richLabel:
      return [stringAt(record, 6)];
    case ids.boolErr:
      return [booleanOrError(data.readUInt8(6), data[7] === 1)];
    case ids.formula:
      if (data.readUInt16LE(12) !== 0xffff) return [number(data.readDoubleLE(6))];
      return data[6] === 1 || data[6] === 2 ? [booleanOrError(data.readUInt8(8), data[6] === 2)] : [];
    default:
      return [];
  }
};

/** Whether a formula is `SUM` of one range above it in its own column: the tokens PtgArea and PtgAttrSum. */
const sumsAbove = (formula: Buffer): boolean =>
  /^0d0025.{16}1910/.test(formula.toString('hex', 20, 33)) &&
  formula.readUInt16LE(25) < formula.readUInt16LE(0) &&
  formula[27] === formula[2] &&
  formula[29] === formula[2];

/** Reads a sheet's values. Its records may come in any order, so all of them are held in memory. */
export const readSheet = (
  stream: Buffer,
  workbook: BiffWorkbook,
  { offset }: BiffSheet,
): { rows: IteratorObject<Row>; merged: MergedRange[] } => {
  const lines = new Map<number, Map<number, Cell>>();
  const [hidden, sums] = [new Set<number>(), new Set<number>()];
  const merged: MergedRange[] = [];
  const lineAt = (data: Buffer, at = 0): number => data.readUInt16LE(at) + 1;
  const put = (address: Buffer, cells: readonly Cell[]): void => {
    for (const [at, cell] of cells.entries()) {
      const [line, column] = [lineAt(address), address.readUInt16LE(2) + at];
      if (column >= maxColumns) throw new RangeError('a cell has an invalid address');
      if (cell) lines.set(line, (lines.get(line) ?? new Map<number, Cell>()).set(column, cell));
    }
  };

  let formula: Buffer | undefined;
  for (const record of recordsAt(stream, offset)) {
    const { id, data } = record;
    put(data, cellsOf(record, workbook));

    if (id === ids.formula) {
      formula = data;
      if (sumsAbove(data)) sums.add(lineAt(data));
    } else if (id === ids.string && formula) put(formula, [stringAt(record, 0)]);
    else if (id === ids.row && data.readUInt8(12) & 0x20) hidden.add(lineAt(data));
    else if (id === ids.mergeCells)
      for (let at = 2; at + 8 <= data.length; at += 8)
        merged.push({
          top: lineAt(data, at),
          bottom: lineAt(data, at + 2),
          left: data.readUInt8(at + 4),
          right: data.readUInt8(at + 6),
        });
  }

  const rows = [...lines]
    .sort(([a], [b]) => a - b)
    .values()
    .map(([line, values]) => ({
      line,
      cells: Array.from(
        { length: Math.max(...values.keys()) + 1 },
        (_, column) => values.get(column) ?? null,
      ),
      hidden: hidden.has(line),
      sumsAbove: sums.has(line),
    }));
  return { rows, merged: merged.sort((a, b) => a.top - b.top) };
};
