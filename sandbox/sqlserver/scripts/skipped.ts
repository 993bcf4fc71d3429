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

/** Lists skipped statements by line. Repeats, such as the rows of one table, share an entry. */
export const skippedText = (file: string, skipped: readonly Skipped[]): string => {
  const groups = Map.groupBy(skipped, ({ statement, reason }) => `${statement}: ${reason}`);
  const entries = [...groups].map(([words, own]) => {
    const lines = own.slice(0, 5).map(({ line }) => line);
    const more = own.length > lines.length ? ` and ${own.length - lines.length} more` : '';
    return `  line ${lines.join(', ')}${more}: ${words}\n`;
  });

  return `Skipped ${skipped.length} statement(s) of ${file}. A certificate covers only what is served.\n${entries.join('')}`;
};
