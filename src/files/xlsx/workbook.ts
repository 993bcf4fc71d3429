import { posix } from 'node:path';
import { cleanText } from '../../platform/columns/read.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { Zip, ZipEntry } from '../../platform/io/zip.ts';
import { tableLimits } from '../tables/rows.ts';
import { type CellFormat, cellFormat } from './formats.ts';
import { readXml, unescapeText } from './xml.ts';

export type Sheet = {
  readonly name: string;
  readonly hidden: boolean;
  /** Whether the sheet was open when the workbook was saved. */
  readonly active: boolean;
  readonly part: ZipEntry;
};

export type Workbook = {
  readonly sheets: readonly Sheet[];
  readonly strings: readonly string[];
  /** Number formats, indexed by a cell's style index. */
  readonly formats: readonly CellFormat[];
  readonly from1904: boolean;
};

/**
 * Finds the main XML file (`workbook.xml`) in an XLSX archive, by its usual path or through `_rels/.rels`.
 * @throws FileError
 */
export const workbookPartOf = async (name: string, { entries }: Zip): Promise<ZipEntry | undefined> => {
  const usual = entries.find((entry) => /^xl\/workbook\d*\.xml$/i.test(entry.name));
  if (usual) return usual;
  let path = '';
  await readXml(
    name,
    entries.find((entry) => entry.name === '_rels/.rels'),
    {
      open: (_, attributes) => {
        const { Type: type = '', Target: target = '' } = attributes();
        if (type.endsWith('/officeDocument')) path = posix.resolve('/', target).slice(1).toLowerCase();
      },
    },
  );
  const isOtherDocument = /^(word|ppt|visio)\//.test(path) || !path.endsWith('.xml');
  return isOtherDocument ? undefined : entries.find((entry) => entry.name.toLowerCase() === path);
};

/** Reads everything about a workbook except its cells. @throws FileError */
export const readWorkbook = async (name: string, zip: Zip): Promise<Workbook> => {
  const main = await workbookPartOf(name, zip);
  if (!main)
    throw new FileError(
      'unsupported-format',
      { name },
      'this archive is not an XLSX workbook; save it as .xlsx or .csv',
    );
  const find = (path: string, maxBytes: number = tableLimits.sharedStringBytes): ZipEntry | undefined => {
    const part = zip.entries.find((entry) => entry.name.toLowerCase() === path.toLowerCase());
    if (part && part.size > maxBytes)
      throw new FileError(
        'too-large',
        { name },
        `${path} is larger than the limit of ${maxBytes / 2 ** 20} MB; save the sheet as CSV`,
      );
    return part;
  };

  const folder = posix.dirname(main.name);
  const related: { id: string; type: string; path: string }[] = [];
  await readXml(name, find(posix.join(folder, '_rels', `${posix.basename(main.name)}.rels`)), {
    open: (tag, attributes) => {
      const { Id: id = '', Type: type = '', Target: target = '' } = attributes();
      const path = posix.resolve('/', folder, target).slice(1);
      if (tag === 'Relationship') related.push({ id, type: posix.basename(type), path });
    },
  });

  const sheets: Sheet[] = [];
  let [position, activeTab, from1904] = [0, 0, false];
  await readXml(name, find(main.name), {
    open: (tag, attributes, decode) => {
      const values = attributes();
      if (tag === 'workbookPr') from1904 ||= isTrue(values.date1904);
      if (tag === 'workbookView') activeTab ||= Number(values.activeTab ?? 0);
      if (tag !== 'sheet') return;
      const id = Object.entries(values).find(([key]) => key.endsWith(':id'))?.[1];
      const target = related.find((one) => one.id === id && one.type === 'worksheet');
      const part = target && find(target.path, tableLimits.sheetBytes);
      const active = position++ === activeTab;
      const hidden = (values.state ?? 'visible') !== 'visible';
      if (part) sheets.push({ name: decode(values.name ?? ''), hidden, active, part });
    },
  });

  const partOf = (type: string): ZipEntry | undefined =>
    find(related.find((one) => one.type === type)?.path ?? posix.join(folder, `${type}.xml`));
  const strings = await readStrings(name, partOf('sharedStrings'));
  return { sheets, strings, formats: await readFormats(name, partOf('styles')), from1904 };
};

/** Whether an XML boolean attribute is true. */
export const isTrue = (value: string | undefined): boolean => value === '1' || value === 'true';

/** A workbook cell's text, unescaped, then cleaned and trimmed like a CSV cell. */
export const storedText = (text: string): string => cleanText(unescapeText(text)).trim();

const readStrings = async (name: string, part: ZipEntry | undefined): Promise<string[]> => {
  const strings: string[] = [];
  let [text, inText, inPhonetic] = ['', false, false];
  await readXml(name, part, {
    open: (tag) => {
      if (tag === 'si') text = '';
      if (tag === 'rPh') inPhonetic = true;
      inText = tag === 't' && !inPhonetic;
    },
    close: (tag) => {
      inText = false;
      if (tag === 'rPh') inPhonetic = false;
      if (tag === 'si') strings.push(storedText(text));
    },
    text: (more) => {
      if (inText) text += more;
    },
  });
  return strings;
};

const readFormats = async (name: string, part: ZipEntry | undefined): Promise<CellFormat[]> => {
  const codes = new Map<number, string>();
  const formats: CellFormat[] = [];
  let inCellStyles = false;
  await readXml(name, part, {
    open: (tag, attributes, decode) => {
      if (tag === 'cellXfs') inCellStyles = true;
      if (tag !== 'numFmt' && tag !== 'xf') return;
      const { numFmtId = '0', formatCode = '' } = attributes();
      const id = Number(numFmtId);
      if (tag === 'numFmt') codes.set(id, decode(formatCode));
      else if (inCellStyles) formats.push(cellFormat(id, codes.get(id)));
    },
    close: (tag) => {
      if (tag === 'cellXfs') inCellStyles = false;
    },
  });
  return formats;
};
