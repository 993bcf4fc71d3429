// Bank and card statements. OFX 1 is SGML, in which a value has no closing tag, so both versions are read tag by tag.

import { cleanText } from '../../platform/columns/read.ts';
import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { chunksOf, type Source } from '../../platform/io/source.ts';
import { readNumber } from '../../shared/written/number.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { type Cell, type Row, tableLimits } from '../tables/rows.ts';
import type { FileFormat } from './format.ts';

const accountColumns = { BANKID: 'banco', BRANCHID: 'agencia', ACCTID: 'conta', CURDEF: 'moeda' };
const transactionColumns = {
  DTPOSTED: 'data',
  TRNTYPE: 'tipo',
  TRNAMT: 'valor',
  FITID: 'fitid',
  CHECKNUM: 'documento',
  REFNUM: 'referencia',
  NAME: 'nome',
  MEMO: 'descricao',
};
const columns = { ...accountColumns, ...transactionColumns };

const entities: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
  nbsp: ' ',
};

const decoded = (text: string): string =>
  text.replace(
    /<!\[CDATA\[(.*?)(?:\]\]>|$)|&(amp|lt|gt|quot|apos|nbsp);|&#(\d{1,6}|x[\da-fA-F]{1,5});/gs,
    (_, literal?: string, name = '', code = '') =>
      literal ?? entities[name] ?? String.fromCodePoint(Number(`0${code}`)),
  );

const cellOf = (tag: string, text: string | undefined): Cell => {
  if (!text) return null;
  // The day is kept as the bank wrote it: the time is usually a filler, which another zone would move to another day.
  if (tag === 'DTPOSTED') return text.replace(/^(\d{4})(\d\d)(\d\d).*/, '$1-$2-$3');
  if (tag !== 'TRNAMT') return { kind: 'text', text };

  // OFX allows either decimal mark, so the last mark is the decimal one.
  const amount = readNumber(text)?.[/,\d*$/.test(text) ? ',' : '.'];
  return amount === undefined ? text : { kind: 'number', text: amount };
};

/** Turns the elements of a file, each a tag with the text after it, into one row per transaction. */
const openTransactions = (name: string) => {
  const account = new Map<string, string>();
  let open: { line: number; values: Map<string, string> } | undefined;
  let [line, hasStatement, isComplete] = [1, false, false];

  const add = (element: string): Row[] => {
    const [, written = '', text = ''] = /^<([^>\s]{1,42})[^>]*>(.*)/s.exec(element) ?? [];
    const tag = written.toUpperCase();
    const ended = ['STMTTRN', '/STMTTRN', '/BANKTRANLIST', '/OFX'].includes(tag) ? open : undefined;
    if (ended) open = undefined;

    if (tag === 'STMTTRN') open = { line, values: new Map(account) };
    else if (tag === 'OFX' || tag === '/OFX') isComplete = tag === '/OFX';
    else if (tag === 'STMTRS' || tag === 'CCSTMTRS') {
      account.clear();
      hasStatement = true;
    } else if (tag in (open ? transactionColumns : accountColumns))
      (open?.values ?? account).set(tag, cleanText(decoded(text)).trim());

    line += element.split('\n').length - 1;
    return ended
      ? [{ line: ended.line, cells: Object.keys(columns).map((one) => cellOf(one, ended.values.get(one))) }]
      : [];
  };

  const end = (): void => {
    if (!isComplete) throw new FileError('damaged', { name }, 'the OFX file is cut off; get it again');
    if (!hasStatement)
      throw new FileError(
        'unsupported-format',
        { name },
        'the OFX file has no bank or card statement, and other kinds, such as investments, are not read; export those as .csv or .xlsx',
      );
  };
  return { add, end };
};

const tagStart = /(?=<\/?[a-z][\w.]{0,40}(?: xmlns[^<>]{0,200})?\s?\/?>)/i;

const openOfx = async (source: Source, { encoding }: RecordOptions): Promise<Records> => {
  // The encoding is detected, because banks often declare one and write another.
  const decoder = openDecoder(source.name, encoding);

  async function* read(): AsyncGenerator<Row[]> {
    const { add, end } = openTransactions(source.name);
    let rest = '';
    for await (const chunk of chunksOf(source)) {
      const elements = (rest + decoder.write(chunk)).split(tagStart);
      rest = elements.pop() ?? '';
      if (rest.length > tableLimits.rowLength)
        throw new FileError(
          'too-large',
          source,
          `a value is longer than the limit of ${tableLimits.rowLength} characters`,
        );
      yield elements.flatMap(add);
    }

    yield (rest + decoder.end()).split(tagStart).flatMap(add);
    end();
  }

  const batches = read();
  const header = Object.values(columns);
  return {
    header,
    types: header.map((title) =>
      title === 'data' ? 'date' : title === 'valor' ? 'decimal(18,2)' : 'string',
    ),
    batches,
    facts: () => ({ format: 'ofx', encoding: decoder.encoding }),
    [Symbol.asyncDispose]: async () => void (await batches.return(undefined)),
  };
};

export const ofx: FileFormat = {
  label: 'an OFX statement',
  extensions: ['ofx'],
  matches: ({ name, start }) =>
    (/\.ofx$/i.test(name) && start.includes('<')) ||
    /^(\xef\xbb\xbf)?\s*(OFXHEADER:|(<\?xml[^>]*>\s*)?<\??OFX)/i.test(start),
  open: openOfx,
  // `fitid` alone will not do: some banks give all transactions the same one, or number each day's from 1.
  identity: ['conta', 'data', 'valor', 'fitid'],
};
