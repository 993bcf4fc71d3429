/**
 * The definition files that `pipeline new` and `model new` wrote. They are listed in LASTRO_HOME, one per line, so
 * that commands and workers on this machine find them without a setting.
 */
import { existsSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { basename, join, relative, resolve } from 'node:path';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { makeHome } from '../home-dir.ts';
import type { CliContext } from './context.ts';

export type DefinitionKind = 'pipelines' | 'models';

const listFile = (home: string, kind: DefinitionKind): string => join(home, `registered-${kind}`);

/** Registers a file. If LASTRO_HOME is not writable, it says which setting finds the file instead. */
export const registerFile = async (
  context: Pick<CliContext, 'config' | 'stderr'>,
  kind: DefinitionKind,
  file: string,
): Promise<void> => {
  const home = context.config().LASTRO_HOME;
  try {
    await makeHome(home);
    // A relative path still holds after the project's folder is moved.
    await appendFile(listFile(home, kind), `${relative(home, file)}\n`);
  } catch (error) {
    context.stderr.write(
      `${file} was not registered (${messageOf(error)}); set LASTRO_${kind.toUpperCase()} to its folder\n`,
    );
  }
};

/** The registered files that still exist. Of several with one name, the latest counts. */
export const registeredFiles = async (home: string, kind: DefinitionKind): Promise<string[]> => {
  const text = await readFile(listFile(home, kind), 'utf8').catch((error: unknown) => {
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes(String(codeOf(error)))) return '';
    throw error;
  });

  const files = text
    .split('\n')
    .filter(Boolean)
    .map((line) => resolve(home, line))
    .filter(existsSync);
  return [...new Map(files.map((file) => [basename(file), file])).values()];
};
