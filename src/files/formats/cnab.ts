import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import { headOf, type Source } from '../../platform/io/source.ts';
import { cnab240Layout, cnab400Layout } from '../fixed-width/cnab-layouts.ts';
import { layoutAdvice } from '../fixed-width/layout.ts';
import { openFixedWidth } from '../fixed-width/records.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import type { FileFormat } from './format.ts';

const openCnab = async (source: Source, options: RecordOptions): Promise<Records> => {
  const decoder = openDecoder(source.name, options.encoding);
  const [first = '', second = ''] = (decoder.write(await headOf(source)) || decoder.end()).split(
    /[\r\n]+/,
    2,
  );
  const is240 = /^\d{8}/.test(first);
  const bank = is240 ? first.slice(0, 3) : first.slice(76, 79);
  const what = `a CNAB ${is240 ? 240 : 400} file of bank ${quoted(bank)}`;

  // On a day without movement, the file's trailer follows its header.
  const isReturn = is240 ? /^.{7}(1T|9)/.test(second) : first.startsWith('02');
  const layout = isReturn && (is240 ? cnab240Layout(bank, first[142] === '2') : cnab400Layout(bank));
  if (!layout) {
    const reason = isReturn ? 'whose layout is not known' : 'which is not a collection return';
    throw new FileError(
      'unsupported-format',
      source,
      `found ${what}, ${reason}; ${layoutAdvice}. Start from examples/load/cnab240.yaml`,
    );
  }

  const unknown = `found a kind of record that Lastro does not know in ${what}; get the file again, or ${layoutAdvice}`;
  const records = openFixedWidth(source, layout, options, unknown);
  const notes = (): string[] => [
    `read as ${what}`,
    ...(records.hasRead('segment_w')
      ? [
          'skipped segment W, which has no titles; the bank may have rejected a remittance, so check its report',
        ]
      : []),
  ];
  return {
    ...records,
    facts: () => ({ ...records.facts(), notes: [...notes(), ...(records.facts().notes ?? [])] }),
  };
};

export const cnab: FileFormat = {
  label: 'a CNAB file',
  extensions: ['ret'],
  matches: ({ start }) => /^(\xef\xbb\xbf)?(\d{3}00000 {8}[ \d]{2}\d|0[12](REMESSA|RETORNO))/.test(start),
  open: openCnab,
  takesLayout: true,
};
