/** Decides what the dot in `25.000` means to `csvFile` under strict parsing (`silver.rules` unset). */

import { optionFor, type Profile, type TypedOptions } from '../../files/files.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import type { Declared } from './csv-titles.ts';

export type ProfiledColumn = {
  readonly title: string;
  readonly declared: Declared | undefined;
  readonly profile: Profile;
};

type ProfiledFile = {
  readonly name: string;
  readonly separator: string | undefined;
  /** The source's option `decimal`. */
  readonly decimal: TypedOptions['decimal'];
  readonly columns: readonly ProfiledColumn[];
};

/** The share of a column's decimal marks that may be commas by mistake. */
const maxOddCommas = 0.05;

const holdsThreeDecimals = ({ type }: Declared): boolean =>
  /^(float|double|decimal\(\d+, ?([3-9]|\d\d)\))$/.test(type);

/** Whether nothing in a column's own values speaks for a decimal comma, or too little does. */
const leansToPoint = ({ counts, marks }: Profile): boolean => {
  const { '.': points, ',': commas } = marks.counts;
  if (points > 0) {
    return points >= commas;
  }
  return commas <= maxOddCommas * counts.number && !marks.first.ambiguous?.text.includes(',');
};

/** Says what suggests that a dot in this column separates thousands. Undefined if nothing does. */
const commaEvidence = (file: ProfiledFile, { marks }: Profile): string | undefined => {
  const { '.': points, ',': commas } = marks.counts;
  if (commas > maxOddCommas * (points + commas)) {
    return `line ${marks.first[',']?.line} has a decimal comma`;
  }
  if (points > 0) {
    return undefined;
  }
  if (optionFor(file.decimal, '*') === ',') {
    return "csvFile has decimal: ','";
  }

  const numeric = file.columns.filter(({ profile: { counts } }) => counts.number > counts.text + counts.date);
  const withCommas = numeric.find(({ profile }) => profile.marks.counts[','] > profile.marks.counts['.']);
  if (withCommas) {
    return `column ${quoted(withCommas.title)} has decimal commas`;
  }

  // The dots of a text column, such as the account 1.10, prove nothing.
  const hasPoints = numeric.some(
    ({ declared, profile }) => declared && declared.type !== 'string' && profile.marks.counts['.'] > 0,
  );
  if (hasPoints) {
    return undefined;
  }
  if (file.separator === ';') {
    return 'the file has semicolons';
  }
  return numeric.some(({ profile }) => profile.flags.currency) ? 'the file has amounts in reais' : undefined;
};

const isMarkStated = ({ decimal }: ProfiledFile, title: string): boolean => {
  const byTitle = typeof decimal === 'object' ? Object.entries(decimal).filter(([name]) => name !== '*') : [];
  return optionFor(Object.fromEntries(byTitle), title) !== undefined || optionFor(decimal, '*') === '.';
};

/**
 * Whether a column that declares no mark is read with a decimal point, because its type can hold the three decimals
 * of 5.077. Otherwise the file reader chooses the mark.
 * @throws FileError if a value such as 25.000 may as well have a thousands separator
 */
export const hasDefaultPoint = (
  file: ProfiledFile,
  { title, declared, profile }: ProfiledColumn,
): boolean => {
  if (!declared || !holdsThreeDecimals(declared) || isMarkStated(file, title) || !leansToPoint(profile)) {
    return false;
  }

  const { ambiguous } = profile.marks.first;
  const evidence = ambiguous && commaEvidence(file, profile);
  if (evidence) {
    throw new FileError(
      'ambiguous',
      { name: file.name, line: ambiguous.line },
      `${quoted(ambiguous.text)} in column ${quoted(title)} can be read in two ways, because ${declared.name} holds three decimals and ${evidence}; declare \`decimal: ','\` on ${declared.name} if a dot separates thousands, or \`decimal: '.'\` if a dot is the decimal point`,
    );
  }
  return true;
};
