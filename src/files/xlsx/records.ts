import { FileError } from '../../platform/io/file-error.ts';
import { type Cell, type Row, tableLimits } from '../tables/rows.ts';
import { numberCell } from './formats.ts';
import { isTrue, type Sheet, storedText, type Workbook } from './workbook.ts';
import { streamXml } from './xml.ts';

type StoredCell = { column: number; type: string; style: number; value: string; formula?: string };

/** Returns the zero-based column of a cell reference: `C7` is column 2. */
export const columnOf = (reference: string): number => {
  let column = 0;
  for (let at = 0; reference.charCodeAt(at) >= 65; at++)
    column = column * 26 + (reference.charCodeAt(at) & 31);
  return column - 1;
};

const sumFormula = /^[+=]?(?:SUM\(|SUBTOTAL\((?:10)?9,|(?:_xlfn\.)?AGGREGATE\(9,\d,)([^()]+)\)$/i;
const addedCells = /^[+=]?([A-Z]+\d+(?:\+[A-Z]+\d+)+)$/i;
/**
 * Matches the formula that Excel writes in the total row of a formatted table, such as
 * `SUBTOTAL(109,[Valor])`.
 */
const tableTotal = /^SUBTOTAL\(109,[^[\]]*\[[^[\]]+\]\)$/i;

/** Whether a cell's formula adds up cells above it in its own column, with a function or with plus signs. */
const sumsAbove = ({ formula = '', column }: StoredCell, line: number): boolean => {
  const bare = formula.replace(/[\s$]/g, '').replace(/^ROUND\((.+),\d+\)$/i, '$1');
  if (tableTotal.test(bare)) return true;
  const cells = (sumFormula.exec(bare) ?? addedCells.exec(bare))?.[1]?.split(/[,:+]/);
  const isAbove = (cell: string): boolean =>
    /^[A-Z]+\d+$/i.test(cell) && columnOf(cell) === column && Number(cell.replace(/\D+/, '')) < line;
  return cells !== undefined && cells.length > 1 && cells.every(isAbove);
};

const toCell = ({ type, style, value, formula }: StoredCell, workbook: Workbook): Cell => {
  if (value === '')
    return formula !== undefined && type !== 'str'
      ? { kind: 'error', text: 'a formula without a stored value' }
      : null;
  switch (type) {
    case 's': {
      const text = workbook.strings[Number(value)];
      return text === undefined ? { kind: 'error', text: 'a missing string' } : text || null;
    }
    case 'str':
    case 'inlineStr':
      return storedText(value) || null;
    case 'b':
      return { kind: 'boolean', text: String(isTrue(value)) };
    case 'e':
      return { kind: 'error', text: value };
    case 'd':
      return { kind: 'date', text: value.replace(/(T00:00:00(\.0+)?)?Z?$/, '') };
    default:
      return numberCell(value, workbook.formats[style], workbook.from1904);
  }
};

/** The rows of a sheet that have a value, in batches. Memory does not depend on where the cells are. @throws FileError */
export async function* sheetRecords(name: string, workbook: Workbook, sheet: Sheet): AsyncGenerator<Row[]> {
  const rows: Row[] = [];
  let row: { line: number; cells: Cell[]; hidden: boolean; sumsAbove?: true } = {
    line: 0,
    cells: [],
    hidden: false,
  };
  let cell: StoredCell = { column: -1, type: 'n', style: 0, value: '' };
  let [inValue, inFormula, inPhonetic, isInline] = [false, false, false, false];
  const chunks = streamXml(name, sheet.part, {
    open: (tag, attributes) => {
      if (tag === 'c') {
        const { r, t = 'n', s = '0' } = attributes();
        cell = {
          column: r ? columnOf(r) : cell.column + 1,
          type: t,
          style: Number(s),
          value: '',
        };
      } else if (tag === 'row') {
        const { r, hidden } = attributes();
        row = { line: Number(r) || row.line + 1, cells: [], hidden: isTrue(hidden) };
        cell.column = -1;
      } else if (tag === 'f') cell.formula = '';
      else if (tag === 'rPh') inPhonetic = true;
      // Some programs write a cell's text both as an inline string and in `<v>`. Keep only the inline string.
      else if (tag === 'is') cell.value = '';
      isInline = tag === 'is' || (isInline && tag !== 'c');
      inFormula = tag === 'f';
      inValue = (tag === 'v' && !isInline) || (tag === 't' && !inPhonetic);
    },
    text: (text) => {
      if (inValue) cell.value += text;
      else if (inFormula) cell.formula += text;
    },
    close: (tag) => {
      inValue = false;
      inFormula = false;
      if (tag === 'rPh') inPhonetic = false;
      if (tag === 'row' && row.cells.length > 0) rows.push(row);
      const value = tag === 'c' ? toCell(cell, workbook) : null;
      if (value === null) return;
      if (cell.formula && sumsAbove(cell, row.line)) row.sumsAbove = true;
      if (cell.column < 0)
        throw new FileError('damaged', { name, line: row.line }, 'a cell has an invalid address');
      // All cells beyond the column limit are stored at one array index, since the row is too wide to be
      // accepted anyway.
      const column = Math.min(cell.column, tableLimits.columns);
      while (row.cells.length < column) row.cells.push(null);
      row.cells[column] = value;
    },
  });
  for await (const _ of chunks) if (rows.length > 0) yield rows.splice(0);
}
