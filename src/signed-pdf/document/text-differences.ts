import { diffArrays } from 'diff';
import type { TextComparison } from '../contract.ts';
import { loadRevision } from './revision.ts';
import { resetDecodingBudget } from './stream-decoding.ts';

const contextWords = 6;
/** The search is quadratic in the number of changed words. Beyond this, the whole text is one difference. */
const maxEditLength = 6_000;

const wordsByPage = async (file: Buffer): Promise<string[][]> =>
  (await loadRevision(file)).pdf.getPages().map(
    (page) =>
      page
        .extractText()
        .text.normalize('NFKC')
        .match(/[^\s\p{C}]+/gu) ?? [],
  );

const shareKept = (contract: readonly string[], signed: readonly string[]): number | null => {
  if (contract.length === 0 || signed.length === 0) return null;

  const unused = Map.groupBy(signed, (word) => word);
  return contract.filter((word) => unused.get(word)?.pop()).length / contract.length;
};

/** Compares the text of two PDFs word by word. Images, annotations and form fields are not compared. */
export const textDifferences = async (contract: Buffer, signed: Buffer): Promise<TextComparison> => {
  resetDecodingBudget();
  const [oldPages, newPages] = [await wordsByPage(contract), await wordsByPage(signed)];
  const [oldWords, newWords] = [oldPages.flat(), newPages.flat()];
  const pageOfWord = newPages.flatMap((words, index) => words.map(() => index + 1));
  const changes = diffArrays(oldWords, newWords, { maxEditLength }) ?? [
    { value: oldWords, removed: true, added: false },
    { value: newWords, removed: false, added: true },
  ];

  const runs = [{ start: 0, end: 0, removed: [] as string[] }];
  for (const { value, added, removed } of changes) {
    const run = runs.at(-1) as (typeof runs)[number];
    if (added) run.end += value.length;
    else if (removed) run.removed = run.removed.concat(value);
    else runs.push({ start: run.end + value.length, end: run.end + value.length, removed: [] });
  }

  const between = (start: number, end: number): string => newWords.slice(Math.max(0, start), end).join(' ');
  return {
    kept: shareKept(oldWords, newWords),
    pages: { contract: oldPages.length, signed: newPages.length },
    differences: runs
      .filter(({ start, end, removed }) => end > start || removed.length > 0)
      .map(({ start, end, removed }) => ({
        page: pageOfWord[start] ?? newPages.length,
        before: between(start - contextWords, start),
        removed: removed.join(' '),
        added: between(start, end),
        after: between(end, end + contextWords),
      })),
  };
};
