// Bank and card statements. OFX 1 is SGML, in which a value has no closing tag, so both versions are read tag by tag.

import { cleanText } from '../../platform/columns/read.ts';
import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { chunksOf, type Source } from '../../platform/io/source.ts';
import { decimalOf } from '../../shared/decimal.ts';
import { readNumber } from '../../shared/written/number.ts';
import type { LayoutOptions } from '../tables/layout.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { type Cell, type Row, tableLimits } from '../tables/rows.ts';
import type { FileFormat } from './format.ts';
import { type BalanceCheck, openBalanceCheck } from './ofx-balances.ts';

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
const nonTextTypes = new Map<string, 'date' | 'decimal(18,2)'>([
  ['data', 'date'],
  ['valor', 'decimal(18,2)'],
]);

const entities: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
  nbsp: ' ',
};

const decodeEntities = (text: string): string =>
  text.replace(
    /<!\[CDATA\[(.*?)(?:\]\]>|$)|&(amp|lt|gt|quot|apos|nbsp);|&#(\d{1,6}|x[\da-fA-F]{1,5});/gs,
    (_, literal?: string, name = '', code = '') =>
      literal ?? entities[name] ?? String.fromCodePoint(Number(`0${code}`)),
  );

/**
 * The day is kept as the bank wrote it: the time is usually a filler, which another zone would move to another day.
 * A year such as 0002 stands for no date.
 */
const parseDay = (text: string | undefined): string | undefined => {
  if (!text || /^0\d{7}/.test(text)) return undefined;
  return text.replace(/^(\d{4})(\d\d)(\d\d).*/, '$1-$2-$3');
};

/** OFX allows either decimal mark, so the last mark is the decimal one. */
const parseAmount = (text: string): string | undefined => {
  const decimalMark = /,\d*$/.test(text) ? ',' : '.';
  return readNumber(text)?.[decimalMark];
};

const parseCents = (text = ''): bigint | undefined => decimalOf(parseAmount(text) ?? '', 2);

const toCell = (tag: string, text: string | undefined): Cell => {
  if (!text) return null;
  if (tag === 'DTPOSTED') return parseDay(text) ?? null;
  if (tag !== 'TRNAMT') return { kind: 'text', text };

  const amount = parseAmount(text);
  return amount === undefined ? text : { kind: 'number', text: amount };
};

/** The values of an aggregate such as STMTTRN, by tag, and the line on which it starts. */
type Aggregate = { readonly line: number; readonly values: Map<string, string> };

/** Returns a statement's LEDGERBAL, unless it is of a later day, such as that of the download. */
const readClosingBalance = (ledger: Aggregate | undefined, lastDay = '') => {
  const cents = parseCents(ledger?.values.get('BALAMT'));
  const isOfStatement = parseDay(ledger?.values.get('DTASOF')) === parseDay(lastDay);
  return ledger && cents !== undefined && isOfStatement ? { line: ledger.line, cents } : undefined;
};

/** Turns the elements of a file, each a tag with the text after it, into one row per transaction. */
const openTransactions = (name: string, balances: BalanceCheck, keepTotals: boolean) => {
  const account = new Map<string, string>();
  let open: Aggregate | undefined;
  let ledger: Aggregate | undefined;
  let line = 1;
  let hasStatement = false;
  let isComplete = false;

  const endTransaction = (): Row[] => {
    if (!open) return [];

    const { line, values } = open;
    open = undefined;

    const labels = [values.get('NAME') ?? '', values.get('MEMO') ?? ''].filter(Boolean);
    const entry = {
      line,
      labels,
      day: parseDay(values.get('DTPOSTED')),
      cents: parseCents(values.get('TRNAMT')),
    };
    const isBalanceLine = balances.add(entry);
    if (isBalanceLine && !keepTotals) return [];

    return [{ line, cells: Object.keys(columns).map((tag) => toCell(tag, values.get(tag))) }];
  };

  const endStatement = (): void => {
    balances.endStatement(readClosingBalance(ledger, account.get('DTEND')));
    account.clear();
    ledger = undefined;
  };

  const add = (element: string): Row[] => {
    const [, written = '', text = ''] = /^<([^>\s]{1,42})[^>]*>(.*)/s.exec(element) ?? [];
    const tag = written.toUpperCase();
    const readValue = (): string => cleanText(decodeEntities(text)).trim();

    const endsTransaction = ['STMTTRN', '/STMTTRN', '/BANKTRANLIST', '/OFX'].includes(tag);
    const rows = endsTransaction ? endTransaction() : [];

    if (tag === 'STMTTRN') {
      open = { line, values: new Map(account) };
    } else if (tag === 'LEDGERBAL') {
      ledger = { line, values: new Map() };
    } else if (tag === 'OFX' || tag === '/OFX') {
      isComplete = tag === '/OFX';
    } else if (tag === 'STMTRS' || tag === 'CCSTMTRS') {
      endStatement();
      hasStatement = true;
    } else if (open && tag in transactionColumns) {
      open.values.set(tag, readValue());
    } else if (!open && (tag in accountColumns || tag === 'DTEND')) {
      account.set(tag, readValue());
    } else if (ledger && !ledger.values.has(tag)) {
      // Only a tag's first value counts, because AVAILBAL follows with the same tags.
      ledger.values.set(tag, readValue());
    }

    line += element.split('\n').length - 1;
    return rows;
  };

  const end = (): void => {
    if (!isComplete) throw new FileError('damaged', { name }, 'the OFX file is cut off; get it again');
    if (!hasStatement) {
      throw new FileError(
        'unsupported-format',
        { name },
        'the OFX file has no bank or card statement, and other kinds, such as investments, are not read; export those as .csv or .xlsx',
      );
    }

    endStatement();
  };

  return { add, end };
};

const tagStart = /(?=<\/?[a-z][\w.]{0,40}(?: xmlns[^<>]{0,200})?\s?\/?>)/i;

const openOfx = async (source: Source, options: RecordOptions & LayoutOptions): Promise<Records> => {
  const { keepTotals = false } = options;
  // The declared encoding is ignored, because banks often declare one and write another.
  const decoder = openDecoder(source.name, options);
  const balances = openBalanceCheck();

  async function* read(): AsyncGenerator<Row[]> {
    const { add, end } = openTransactions(source.name, balances, keepTotals);

    let rest = '';
    for await (const chunk of chunksOf(source)) {
      const elements = (rest + decoder.write(chunk)).split(tagStart);
      rest = elements.pop() ?? '';
      if (rest.length > tableLimits.rowLength) {
        throw new FileError(
          'too-large',
          source,
          `a value is longer than the limit of ${tableLimits.rowLength} characters`,
        );
      }

      yield elements.flatMap(add);
    }

    yield (rest + decoder.end()).split(tagStart).flatMap(add);
    end();
  }

  const batches = read();
  const header = Object.values(columns);
  return {
    header,
    types: header.map((title) => nonTextTypes.get(title) ?? 'string'),
    batches,
    facts: () => {
      const notes = balances.notes(keepTotals);
      const disagreement = balances.provedDisagreement();
      return { format: 'ofx', encoding: decoder.encoding, disagreement, ...(notes.length > 0 && { notes }) };
    },
    [Symbol.asyncDispose]: async () => void (await batches.return(undefined)),
  };
};

export const ofx: FileFormat = {
  label: 'an OFX statement',
  matches: ({ name, start }) =>
    (/\.ofx$/i.test(name) && start.includes('<')) ||
    /^(\xef\xbb\xbf)?\s*(OFXHEADER:|(<\?xml[^>]*>\s*)?<\??OFX)/i.test(start),
  open: openOfx,
  // `fitid` alone will not do: some banks give all transactions the same one, or number each day's from 1.
  identity: ['conta', 'data', 'valor', 'fitid'],
};
