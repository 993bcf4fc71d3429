import { plainCount } from '../../../src/shared/wording/counted.ts';
import type { SimpleStatement } from './statements.ts';

/** A statement of a script that had no effect on the stand-in. */
export type Skipped = { readonly line: number; readonly statement: string; readonly reason: string };

/** Describes a statement by its first words. They end before any value, which could be a password. */
export const skippedOf = ({ line, text }: SimpleStatement, reason: string): Skipped => ({
  line,
  statement: text
    .replace(/(N?'|[(=\r\n]).*/s, '')
    .slice(0, 80)
    .trim(),
  reason,
});

const maxListed = 5;

const listText = (items: readonly (string | number)[], separator: string): string =>
  items.slice(0, maxListed).join(separator) +
  (items.length > maxListed ? ` and ${items.length - maxListed} more` : '');

export const linesText = (lines: readonly number[]): string => `line ${listText(lines, ', ')}`;

const linesOf = (skipped: readonly Skipped[]): string => linesText(skipped.map(({ line }) => line));

/** Lists skipped statements by line. Repeats, such as the rows of one table, share an entry. */
export const skippedText = (file: string, skipped: readonly Skipped[]): string => {
  const groups = Map.groupBy(skipped, ({ statement, reason }) => `${statement}: ${reason}`);
  const entries = [...groups].map(([words, own]) => `  ${linesOf(own)}: ${words}\n`);

  return `Skipped ${plainCount(skipped.length, 'statement')} of ${file}. A certificate covers only what is served.\n${entries.join('')}`;
};

const isAboutAccess = ({ statement }: Skipped): boolean =>
  /^(\w+ (login|user|role|authorization)|grant|deny|revoke)\b/i.test(statement);

/** One sentence on the skipped statements, for a certificate. It omits the reasons, which may quote values. */
export const skippedSentence = (skipped: readonly Skipped[]): string => {
  const sorted = skipped.toSorted((one, other) => Number(isAboutAccess(one)) - Number(isAboutAccess(other)));
  const groups = Map.groupBy(sorted, (each) =>
    isAboutAccess(each)
      ? 'users and permissions'
      : each.statement.replace(/\s+(values|set|where|select)\b.*/i, ''),
  );
  const entries = [...groups].map(([statement, own]) => `${statement} (${linesOf(own)})`);

  return `The source is incomplete: the stand-in skipped ${plainCount(skipped.length, 'statement')} of its script: ${listText(entries, '; ')}.`;
};
