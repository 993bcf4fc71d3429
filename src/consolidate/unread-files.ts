import { ExpectedError } from '../platform/errors.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { type BatchCounts, maxNamedFiles } from './writing/batch.ts';

export type Unread = { readonly count: number; readonly reasons: readonly string[] };

/**
 * Counts the files that a run's batches left unread, and names the first ones.
 * @throws ExpectedError if the store refused every file, which a later run would not mend
 */
export const unreadFiles = (source: string, batches: readonly BatchCounts[]): Unread => {
  const count = batches.reduce((sum, { unread }) => sum + unread, 0);
  const named = batches.flatMap(({ firstUnread = [] }) => firstUnread).slice(0, maxNamedFiles);

  if (count > 0 && batches.every(({ files, refused }) => refused === files)) {
    throw new ExpectedError(
      `could not read any new file of ${source} (${plainCount(count, 'file')}); check the right to read and decrypt them. ${named[0]}`,
      1,
    );
  }

  const others = count - named.length;
  const more = others > 0 ? [`${plainCount(others, 'more file was', 'more files were')} not read`] : [];
  return { count, reasons: [...named, ...more] };
};
