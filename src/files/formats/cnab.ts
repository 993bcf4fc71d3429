import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import { headOf, type Source } from '../../platform/io/source.ts';
import type { Notice } from '../../shared/notice.ts';
import { amountPaid, openAmountCheck } from '../fixed-width/cnab-amounts.ts';
import { cnab240Layout, cnab400Layout, trailingColumns } from '../fixed-width/cnab-layouts.ts';
import { openFixedWidth } from '../fixed-width/records.ts';
import type { Line } from '../fixed-width/sequence.ts';
import { type FixedLayout, fieldsOf, layoutAdvice, typeOfField } from '../tables/fixed-layout.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import type { Row } from '../tables/rows.ts';
import type { FileFormat } from './format.ts';
import {
  cnabLayoutNotice,
  interestLeftOutNotice,
  type RemittanceResult,
  remittanceErrorsNotice,
  remittanceResultNotice,
} from './notices.ts';

/** Position 143 of Caixa's header, in its answer to a remittance. */
const remittanceResults: Readonly<Record<string, RemittanceResult>> = {
  3: 'accepted',
  4: 'partial',
  5: 'rejected',
};

const maxErrorLines = 10;

/** Describes Caixa's segment W: a line of the remittance, then groups of a field code and an error code. */
const remittanceErrors = (segment: string): string => {
  const groups = [...segment.slice(24, 157).matchAll(/(\w{4})(\w\w) ?/g)];
  const errors = groups.map(([, field, error]) => ` error ${error} in field ${field}`);
  return `line ${Number(segment.slice(17, 23))}${errors.join(',')}`;
};

type Detected = {
  bank: string;
  what: string;
  layout: FixedLayout;
  remittanceResult: RemittanceResult | undefined;
};

/** Chooses the layout by the file's first two lines. @throws FileError if there is none for them */
const detectLayout = async (source: Source, options: RecordOptions): Promise<Detected> => {
  const decoder = openDecoder(source.name, options);
  const start = decoder.write(await headOf(source)) || decoder.end();
  const [first = '', second = ''] = start.split(/[\r\n]+/, 2);

  const is240 = /^\d{8}/.test(first);
  const bank = is240 ? first.slice(0, 3) : first.slice(76, 79);
  const what = `a CNAB ${is240 ? 240 : 400} file of bank ${quoted(bank)}`;
  const remittanceResult = is240 && bank === '104' ? remittanceResults[first[142] ?? ''] : undefined;

  // On a day without movement, the file's trailer follows its header.
  const isReturn = is240 ? /^.{7}(1T|9)/.test(second) : first.startsWith('02');
  const isAligned = first[142] === '2' || remittanceResult !== undefined;
  const layout = isReturn && (is240 ? cnab240Layout(bank, isAligned) : cnab400Layout(bank));
  if (layout) return { bank, what, layout, remittanceResult };

  const reason = isReturn ? 'whose layout is not known' : 'which is not a collection return';
  throw new FileError(
    'unsupported-format',
    source,
    `found ${what}, ${reason}; ${layoutAdvice}. Start from examples/load/cnab240.yaml`,
  );
};

const openCnab = async (source: Source, options: RecordOptions): Promise<Records> => {
  const { bank, what, layout, remittanceResult } = await detectLayout(source, options);

  const errors: string[] = [];
  let lastLine = '';
  const onRecord = ({ name, text }: Line): void => {
    if (name === 'segment_w' && errors.length < maxErrorLines) errors.push(remittanceErrors(text));
    lastLine = text;
  };
  const unknownRecord = `found a kind of record that Lastro does not know in ${what}; get the file again, or ${layoutAdvice}`;
  const records = openFixedWidth(source, layout, { ...options, unknownRecord, onRecord });

  const fields = [...fieldsOf(layout)];
  const trailing = trailingColumns(layout.width);
  const columns = fields.toSorted(([left], [right]) => trailing.indexOf(left) - trailing.indexOf(right));
  const amounts = openAmountCheck(bank, layout.width);

  const completeRow = (row: Row): Row => {
    const bill = Object.fromEntries(fields.map(([name], at) => [name, row.cells[at]]));
    amounts.add(bill);
    bill['valor_pago'] = amountPaid(bank, layout.width, bill);
    return { ...row, cells: columns.map(([name]) => bill[name] ?? null) };
  };
  async function* batches(): AsyncGenerator<Row[]> {
    for await (const rows of records.batches) yield rows.map(completeRow);
  }

  const notes = (): Notice[] => [
    cnabLayoutNotice({ what }),
    ...(remittanceResult ? [remittanceResultNotice({ result: remittanceResult })] : []),
    ...(errors.length > 0 ? [remittanceErrorsNotice({ errors })] : []),
    ...(bank === '041' && layout.width === 400 ? [interestLeftOutNotice()] : []),
    ...(records.facts().notes ?? []),
    ...amounts.notes(lastLine),
  ];
  return {
    ...records,
    header: columns.map(([name]) => name),
    types: columns.map(([, field]) => typeOfField(field)),
    batches: batches(),
    facts: () => ({ ...records.facts(), notes: notes(), disagreement: amounts.disagreement(lastLine) }),
  };
};

export const cnab: FileFormat = {
  label: 'a CNAB file',
  // Position 19 starts the company's CNPJ, which may have letters.
  matches: ({ start }) =>
    /^(\xef\xbb\xbf)?(\d{3}00000 {8}[ \d]{2}[\dA-Z]|0[12](REMESSA|RETORNO))/.test(start),
  open: openCnab,
  takesLayout: true,
  // Each bank's files lack some of the columns.
  isSparse: true,
};
