import { buffer } from 'node:stream/consumers';
import { ZipFile } from 'yazl';

export type WorkbookCell =
  | string
  | number
  | boolean
  | null
  | { value: number; format: string }
  | { value: number; formula: string }
  | { error: string };

const escaped = (text: string): string =>
  text.replace(/[<>&"\r]/g, (character) => `&#${character.charCodeAt(0)};`);

const columnName = (index: number): string =>
  (index >= 26 ? columnName(Math.floor(index / 26) - 1) : '') + String.fromCharCode(65 + (index % 26));

/** A zip archive of these files. */
export const zipOf = (files: Readonly<Record<string, string | Uint8Array>>): Promise<Buffer> => {
  const zip = new ZipFile();
  for (const [name, content] of Object.entries(files))
    zip.addBuffer(Buffer.from(content), name, { mtime: new Date(2026, 0) });
  zip.end();
  return buffer(zip.outputStream);
};

/** The XML parts of a workbook with one sheet, written from ECMA-376. */
export const workbookParts = (rows: readonly (readonly WorkbookCell[])[]): Record<string, string> => {
  const formats: string[] = [];
  const cellXml = (cell: WorkbookCell, reference: string): string => {
    if (cell === null) return '';
    const open = `<c r="${reference}"`;
    if (typeof cell === 'string') return `${open} t="inlineStr"><is><t>${escaped(cell)}</t></is></c>`;
    if (typeof cell === 'boolean') return `${open} t="b"><v>${Number(cell)}</v></c>`;
    if (typeof cell === 'number') return `${open}><v>${cell}</v></c>`;
    if ('error' in cell) return `${open} t="e"><v>${cell.error}</v></c>`;
    if ('formula' in cell) return `${open}><f>${escaped(cell.formula)}</f><v>${cell.value}</v></c>`;
    if (!formats.includes(cell.format)) formats.push(cell.format);
    return `${open} s="${formats.indexOf(cell.format) + 1}"><v>${cell.value}</v></c>`;
  };
  const data = rows.map(
    (cells, at) =>
      `<row r="${at + 1}">${cells.map((cell, column) => cellXml(cell, `${columnName(column)}${at + 1}`)).join('')}</row>`,
  );
  const relation = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
  const codes = formats.map((code, at) => `<numFmt numFmtId="${164 + at}" formatCode="${escaped(code)}"/>`);
  const styles = formats.map((_, at) => `<xf numFmtId="${164 + at}"/>`);
  return {
    'xl/workbook.xml': `<workbook xmlns:r="${relation}"><sheets><sheet name="Dados" sheetId="1" r:id="rId1"/></sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships><Relationship Id="rId1" Type="${relation}/worksheet" Target="worksheets/sheet1.xml"/></Relationships>`,
    'xl/styles.xml': `<styleSheet><numFmts>${codes.join('')}</numFmts><cellXfs><xf numFmtId="0"/>${styles.join('')}</cellXfs></styleSheet>`,
    'xl/worksheets/sheet1.xml': `<worksheet><sheetData>${data.join('')}</sheetData></worksheet>`,
  };
};

/** An XLSX file with these rows. */
export const workbookOf = (rows: readonly (readonly WorkbookCell[])[]): Promise<Buffer> =>
  zipOf(workbookParts(rows));

export type WorkbookSheet = {
  name: string;
  rows: readonly (readonly WorkbookCell[])[];
  /** Merged cell ranges, such as `E2:E4`. */
  merged?: readonly string[];
  hiddenRows?: readonly number[];
};

/** An XLSX file with several sheets of unformatted cells. The first is active. */
export const workbookWith = (sheets: readonly WorkbookSheet[]): Promise<Buffer> => {
  const relation = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
  const sheetXml = ({ rows, merged = [], hiddenRows = [] }: WorkbookSheet): string =>
    (workbookParts(rows)['xl/worksheets/sheet1.xml'] ?? '')
      .replace(/<row r="(\d+)"/g, (row, line) =>
        hiddenRows.includes(Number(line)) ? `${row} hidden="1"` : row,
      )
      .replace(
        '</sheetData>',
        `$&<mergeCells>${merged.map((ref) => `<mergeCell ref="${ref}"/>`).join('')}</mergeCells>`,
      );
  const listed = sheets.map(
    ({ name }, at) => `<sheet name="${escaped(name)}" sheetId="${at + 1}" r:id="r${at}"/>`,
  );
  const related = sheets.map(
    (_, at) => `<Relationship Id="r${at}" Type="${relation}/worksheet" Target="s${at}.xml"/>`,
  );
  return zipOf({
    'xl/workbook.xml': `<workbook xmlns:r="${relation}"><sheets>${listed.join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${related.join('')}</Relationships>`,
    ...Object.fromEntries(sheets.map((sheet, at) => [`xl/s${at}.xml`, sheetXml(sheet)])),
  });
};
