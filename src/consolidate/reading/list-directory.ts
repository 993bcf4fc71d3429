import type { Worker } from 'node:worker_threads';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type ListedFolder, receivedFolder } from '../listing/listing.ts';
import { listingError } from '../listing/source.ts';
import { exchange, unexpected } from './thread.ts';

const folderDeferredNotice = defineNotice({
  code: 'consolidate.folder_deferred',
  harmlessBecause: 'The run is reported as incomplete, and the next run lists the folder again.',
  message: ({ path, problem }: { path: string; problem: string }) =>
    `${path} was deferred to the next run: ${problem}`,
});

const namesNotUtf8Notice = defineNotice({
  code: 'consolidate.names_not_utf8',
  harmlessBecause: 'The run is reported as incomplete, and the files stay in the source.',
  message: ({ unnamed, where }: { unnamed: number; where: string }) =>
    `${plainCount(unnamed, 'file')} in ${where} have names that are not UTF-8: rename them so that they can be loaded`,
});

/**
 * Lists a directory tree with worker threads. Each folder goes to a free worker, and its subfolders join the
 * queue.
 */
export const listDirectory = async (
  { workers, url, notice }: { workers: readonly Worker[]; url: string; notice: OnNotice },
  add: (folder: ListedFolder) => void,
  signal?: AbortSignal,
): Promise<void> => {
  const waiting = [''];
  const idle = new Set<() => void>();
  let underWay = 0;
  const serveListing = (worker: Worker): Promise<void> =>
    exchange<void>(worker, signal, ({ post, end, fail }) => {
      const next = (): void => {
        idle.delete(next);
        const path = waiting.pop();
        if (path !== undefined) {
          underWay++;
          post({ kind: 'list', path });
        } else if (underWay === 0) end();
        else idle.add(next);
      };
      next();
      return (message) => {
        if (message.kind !== 'listed') {
          fail(unexpected(message));
          return;
        }
        if (message.problem !== undefined) {
          if (message.folder.path === '') fail(listingError(url, message.problem));
          notice(folderDeferredNotice({ path: message.folder.path, problem: message.problem }));
        }
        if (message.unnamed !== undefined) {
          const where = message.folder.path || 'the source';
          notice(namesNotUtf8Notice({ unnamed: message.unnamed, where }));
        }
        if (message.folder.sizes.length > 0) add(receivedFolder(message.folder));
        for (const path of message.below) waiting.push(path);
        if (message.more) post({ kind: 'list', path: message.folder.path });
        else {
          underWay--;
          next();
        }
        for (const wake of [...idle]) wake();
      };
    });
  await Promise.all(workers.map(serveListing));
};
