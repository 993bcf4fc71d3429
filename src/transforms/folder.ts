import { hash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join, resolve, sep } from 'node:path';
import {
  type Definition,
  faultAt,
  fileTransform,
  LineError,
  locateError,
  parseSqlFile,
  type Transform,
  transformOwner,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { readTextFile } from '../platform/io/text-file.ts';
import { codeOf } from '../shared/errors.ts';

const tablePath = /^([a-z][a-z0-9_]*)\/([a-z][a-z0-9_]*)\.sql$/;

type Named = Pick<Definition, 'table' | 'path'>;

/** @throws LineError */
const parseTransform = ({ table, path }: Named, content: string): Transform => {
  // Normalise line endings, so that a Windows checkout gives the same hash and does not trigger rebuilds.
  const text = content.replace(/\r\n?/g, '\n');
  const file = parseSqlFile(text, 'transform');
  if (file.feedback && file.settings.key.length === 0) {
    throw new LineError(
      '`-- feedback: changes` needs a line `-- key:`, for the keys of the messages',
      file.lines.feedback ?? 1,
    );
  }

  const place = { table, label: path, owner: transformOwner, hash: hash('sha256', text), allowNullKey: true };
  return { ...fileTransform(file, place), explain: (_, error) => locateError(path, error) };
};

const loadFile = async (folder: string, file: Named): Promise<Definition> => {
  const { path } = file;
  try {
    if (!tablePath.test(path))
      throw new ExpectedError(
        'expected the path NAMESPACE/TABLE.sql, of lower-case letters, digits and _; for example, gold/vendas.sql is the table gold.vendas',
      );
    return {
      ...file,
      owner: transformOwner,
      transform: parseTransform(file, await readTextFile(join(folder, path))),
    };
  } catch (error) {
    return { ...file, owner: transformOwner, fault: faultAt(path, error) };
  }
};

/**
 * Lists the SQL files of LASTRO_TRANSFORMS, sorted by path. Hidden files and folders are ignored.
 * @throws ExpectedError if the folder cannot be read, since an empty list would mean that all files were removed
 */
export const transformPaths = async (folder: string | undefined): Promise<Named[]> => {
  if (folder === undefined) return [];

  const found = await readdir(folder, { recursive: true }).catch((error: unknown) => {
    const reason = codeOf(error) === 'ENOENT' ? 'does not exist' : `cannot be read (${codeOf(error)})`;
    throw new ExpectedError(`LASTRO_TRANSFORMS: the folder ${resolve(folder)} ${reason}`);
  });
  const paths = found
    .map((path) => path.replaceAll(sep, '/'))
    .filter((path) => /\.sql$/i.test(path) && !/(^|\/)\./.test(path));

  // If the path is not NAMESPACE/TABLE.sql, `table` is the path itself.
  return paths.sort().map((path) => ({ path, table: path.replace(tablePath, '$1.$2') }));
};

/** Reads the files of `transformPaths`. */
export const loadTransforms = async (folder: string | undefined): Promise<Definition[]> =>
  Array.fromAsync(await transformPaths(folder), (file) => loadFile(folder ?? '', file));
