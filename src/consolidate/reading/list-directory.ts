import type { Worker } from 'node:worker_threads';
import { plainCount } from '../../shared/wording/counted.ts';
import { type ListedFolder, receivedFolder } from '../listing/listing.ts';
import { listingError } from '../listing/source.ts';
import { exchange, unexpected } from './thread.ts';

/**
 * Lists a directory tree with worker threads. Each folder goes to a free worker, and its subfolders join the
 * queue.
 */
export const listDirectory = async (
  { workers, url, notice }: { workers: readonly Worker[]; url: string; notice: (message: string) => void },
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
          notice(`${message.folder.path} was deferred to the next run: ${message.problem}`);
        }
        if (message.unnamed !== undefined) {
          const where = message.folder.path || 'the source';
          notice(
            `${plainCount(message.unnamed, 'file')} in ${where} have names that are not UTF-8: rename them so that they can be loaded`,
          );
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
