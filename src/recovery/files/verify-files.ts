import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { sliceRange } from '../../platform/store/ranges.ts';
import { ObjectNotFoundError, readOnlyStore, type Store } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import type { BaseBackup } from '../base-backup.ts';
import type { Coverage } from './coverage.ts';
import { type FileBackup, type FileIndex, readIndex } from './file-index.ts';
import { packKey } from './packs.ts';
import { indexProblem, readCurrentFiles } from './read-copy.ts';

/** Returns the backed-up files as a store that can be read. */
const asStore = (
  backup: FileBackup,
  { files }: FileIndex,
  [url = '', ...formerUrls]: readonly string[],
): Store => ({
  ...readOnlyStore(backup.store),
  url,
  formerUrls,
  get: async (key, { range } = {}) => {
    const file = files.get(key);
    if (!file) {
      throw new ObjectNotFoundError(key, 'the backup');
    }

    const { start, end } = sliceRange(key, file.size, range);
    return backup.store.get(packKey(backup, file.pack), {
      range: { start: file.offset + start, end: file.offset + end },
    });
  },
  list: (prefix) =>
    Readable.from(
      files
        .values()
        .filter(({ key }) => key.startsWith(prefix))
        .map(({ key, size, modified }) => ({ key, size, lastModified: new Date(modified) })),
    ),
});

/** Returns a problem for each table of a base backup whose files are not all in the copy. */
const tableProblems = async (
  backup: FileBackup,
  index: FileIndex,
  { files }: BaseBackup,
): Promise<string[]> => {
  const tables = Object.entries(files?.tables ?? {});
  if (!files || tables.length === 0) {
    return [];
  }

  const { checkTable, keyOf, parseTableName, readMetadata } = await import('../../lake/lake.ts');
  const store = asStore(backup, index, files.addresses);
  const problems: string[] = [];
  for (const [table, metadataLocation] of tables) {
    const name = parseTableName(table);
    if (keyOf(store, metadataLocation) !== null) {
      const problem = await readMetadata(store, metadataLocation).then(
        async (metadata) => (await checkTable({ store }, { name, metadata, metadataLocation })).problem,
        messageOf,
      );
      problems.push(...(problem === null ? [] : [`table ${table} is incomplete in the backup: ${problem}`]));
    }
  }
  return problems;
};

export type FilesVerdict = {
  readonly files: number;
  readonly problems: readonly string[];
  readonly isDamaged: boolean;
};

/** Reads every copied file, and checks that the tables of the newest base backup have all theirs. */
export const verifyFiles = async (
  backup: FileBackup,
  { newest, coverage }: { readonly newest: BaseBackup; readonly coverage: Coverage },
  signal?: AbortSignal,
): Promise<FilesVerdict> => {
  const index = await readIndex(backup);
  const problem = indexProblem(backup, index, coverage);
  if (problem !== undefined) {
    return {
      files: 0,
      problems: [`${problem}. Run \`lastro backup base\` to copy them again`],
      isDamaged: true,
    };
  }

  const damage = await readCurrentFiles(backup, [...index.files.values()], (_, content) =>
    finished(Readable.from(content, { signal }).resume()),
  );
  const ofPacks = new Map(damage.map(({ file, problem }) => [file.pack, problem]));
  const problems =
    damage.length > 0
      ? [...ofPacks.values()].map(
          (text) => `${text}. Recover that object, or delete it and run \`lastro backup base\``,
        )
      : await tableProblems(backup, index, newest);
  return { files: index.files.size, problems, isDamaged: damage.length > 0 };
};
