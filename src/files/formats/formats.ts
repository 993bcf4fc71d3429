import { FileError } from '../../platform/files/file-error.ts';
import { headOf, type Source } from '../../platform/files/source.ts';
import { layoutAdvice } from '../fixed-width/layout.ts';
import { openFixedWidth } from '../fixed-width/records.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { csv } from './csv.ts';
import type { FileFormat } from './format.ts';
import { json } from './json.ts';
import { ndjson } from './ndjson.ts';
import { parquet } from './parquet.ts';
import { xlsx } from './xlsx.ts';

const refused = (start: RegExp, label: string): FileFormat => ({
  label,
  matches: (file) => start.test(file.start),
});

const fixedWidth = (start: RegExp, label: string): FileFormat => ({
  ...refused(start, label),
  advice: layoutAdvice,
  takesLayout: true,
});

/** The known formats in detection order: the first match wins. Any other file is read as CSV. */
const formats: readonly FileFormat[] = [
  parquet,
  xlsx,
  json,
  ndjson,
  refused(/^\xd0\xcf.\xe0/, 'an old .xls workbook or one with a password'),
  refused(/^%PDF-/, 'a PDF document'),
  refused(/^\p{Cc}\x8b/u, 'a compressed file'),
  refused(/^Obj\p{Cc}/u, 'an Avro file'),
  refused(/^SQLite format 3/, 'an SQLite database'),
  refused(/^(\xef\xbb\xbf)?\s*(OFXHEADER:|<OFX>|<\?xml[^>]*>\s*<\?OFX)/i, 'an OFX statement'),
  refused(/^(\{1:F\d\d|:20:.*\r?\n:2[15]:)/, 'a SWIFT message'),
  refused(/^!(Type:|Account\r?\n)/, 'a QIF statement'),
  fixedWidth(/^\d{3}00000 {8}[ \d]{2}\d/, 'a CNAB 240 file'),
  fixedWidth(/^0[12](REMESSA|RETORNO)/, 'a CNAB 400 file'),
  fixedWidth(/^00COTAHIST/, 'a B3 COTAHIST file'),
  refused(
    /^(\xef\xbb\xbf)?\s*<(\?xml|!doctype|html|table|[a-z][\w:.-]*( xmlns|>\s*<))/i,
    'an HTML or XML document',
  ),
  csv,
];

/** The extensions of the formats that can be read. */
export const dataExtensions: readonly string[] = formats.flatMap(({ extensions = [] }) => extensions);

/** The format of a file that begins with these bytes. */
export const formatOf = (name: string, head: Buffer, among = formats): FileFormat => {
  const file = { name, start: head.toString('latin1', 0, 200) };
  return among.find(({ matches }) => matches(file)) ?? csv;
};

const gridOrRefused = formats.filter(({ open, isGrid }) => isGrid || !open);

/**
 * Opens a file in its `format`. If none is given, the content must be CSV or a workbook. @throws FileError
 */
export const openRecords = async (
  source: Source & { readonly format?: FileFormat },
  options: RecordOptions,
): Promise<Records> => {
  const format = source.format ?? formatOf(source.name, await headOf(source), gridOrRefused);
  const { open, label, advice = 'save it as .csv or .xlsx' } = format;
  if (options.layout && format.takesLayout) return openFixedWidth(source, options.layout, options.encoding);
  if (open) return open(source, options);
  throw new FileError('unsupported-format', source, `expected CSV or XLSX, found ${label}; ${advice}`);
};
