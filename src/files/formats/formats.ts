import { FileError } from '../../platform/io/file-error.ts';
import { headOf, type Source } from '../../platform/io/source.ts';
import { openFixedWidth } from '../fixed-width/records.ts';
import type { LayoutOptions } from '../tables/layout.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { cnab } from './cnab.ts';
import { csv } from './csv.ts';
import type { FileFormat, FileStart } from './format.ts';
import { json } from './json.ts';
import { ndjson } from './ndjson.ts';
import { ofx } from './ofx.ts';
import { parquet } from './parquet.ts';
import { xls } from './xls.ts';
import { xlsx } from './xlsx.ts';

const refused = (start: RegExp, label: string): FileFormat => ({
  label,
  matches: (file) => start.test(file.start),
});

/** Web systems export HTML tables under the name `.xls`, often as a fragment that starts with any tag. */
const isMarkup = ({ start, head }: FileStart): boolean =>
  /^(\xef\xbb\xbf)?\s*<(\?xml|!doctype|html|[a-z][\w:.-]*( xmlns|>\s*<))/i.test(start) ||
  (/^(\xef\xbb\xbf)?\s*</.test(start) && /<table/i.test(head.toString('latin1')));

/** The known formats in detection order: the first match wins. Any other file is read as CSV. See also `extensions.ts`. */
const formats: readonly FileFormat[] = [
  parquet,
  xlsx,
  json,
  ndjson,
  xls,
  ofx,
  cnab,
  refused(/^%PDF-/, 'a PDF document'),
  refused(/^\p{Cc}\x8b/u, 'a compressed file'),
  refused(/^Obj\p{Cc}/u, 'an Avro file'),
  refused(/^SQLite format 3/, 'an SQLite database'),
  refused(/^(\{1:F\d\d|:20:.*\r?\n:2[15]:)/, 'a SWIFT message'),
  refused(/^!(Type:|Account\r?\n)/, 'a QIF statement'),
  {
    ...refused(/^00COTAHIST/, 'a B3 COTAHIST file'),
    advice:
      'load it with the layout that comes with Lastro: --recipe node_modules/lastro/examples/load/cotahist.yaml',
    takesLayout: true,
  },
  { label: 'an HTML or XML document', matches: isMarkup },
  csv,
];

/** The format of a file that begins with these bytes. */
export const formatOf = (name: string, head: Buffer, among = formats): FileFormat => {
  const file = { name, head, start: head.toString('latin1', 0, 200) };
  return among.find(({ matches }) => matches(file)) ?? csv;
};

const gridOrRefused = formats.filter((format) => format !== json && format !== ndjson);

/**
 * Opens a file in its `format`. If none is given, the content must be CSV or a workbook.
 * @throws FileError
 */
export const openRecords = async (
  source: Source & { readonly format?: FileFormat },
  options: RecordOptions & LayoutOptions,
): Promise<Records> => {
  const format = source.format ?? formatOf(source.name, await headOf(source), gridOrRefused);
  if (options.layout && format.takesLayout) return openFixedWidth(source, options.layout, options);

  const wantsLines =
    options.separator !== undefined ||
    options.headerLine === false ||
    options.columns?.length === 1 ||
    options.knownHeader?.columns?.length === 1;
  const effective = format.takesLayout && wantsLines ? csv : format;
  const { open, isGrid, label, advice = 'save it as .csv or .xlsx' } = effective;

  const isAccepted = source.format || isGrid;
  if (open && isAccepted) return open(source, options);

  throw new FileError('unsupported-format', source, `expected CSV or XLSX, found ${label}; ${advice}`);
};
