/** Drafts a pipeline's `personal` from a sample of its records. */
import { cpfEvidence, kindBesideCpfs, shownAs } from '../../shared/personal-columns.ts';

export type SampledColumn = {
  readonly name: string;
  readonly type: string;
  readonly values: readonly unknown[];
};

const textsOf = ({ values }: SampledColumn): string[] => values.filter(Boolean).map(String);

/**
 * Returns the lines of the declaration, or none if the sample has no CPFs. It only masks: whether an erasure may delete
 * a row is for the bank to say.
 */
export const personalLines = (all: readonly SampledColumn[]): string[] => {
  const columns = all.filter(({ type }) => /^(string|long|decimal\(\d+,0\))$/.test(type));
  const withCpfs = columns.filter((column) => cpfEvidence(column.name, textsOf(column)) === 'cpfs');

  const members = columns.flatMap((column) => {
    const { name, type } = column;
    if (withCpfs.includes(column)) return [`${name}: 'masked'`];

    const beside =
      withCpfs.length > 0 && kindBesideCpfs({ name, isText: type === 'string' }, textsOf(column));
    return beside ? [`${name}: '${shownAs(name, beside)}'`] : [];
  });
  if (members.length === 0) return [];

  return [
    `  // The sample has CPFs. For \`lastro erase\` to delete a person's rows, write ${withCpfs[0]?.name}: { erase: 'delete' }.`,
    `  personal: { ${members.join(', ')} },`,
  ];
};
