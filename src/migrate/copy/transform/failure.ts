import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ExpectedError } from '../../../platform/errors.ts';
import { makeHome } from '../../../platform/home-dir.ts';
import { messageOf } from '../../../shared/errors.ts';

// A failed transformation is rolled back, so no later query can show its rows. They may be personal data, and are
// saved in LASTRO_HOME rather than in the plan's folder, which is committed.

const failureFile = (home: string, migration: string): string =>
  join(home, `migrate-${migration}-failure.txt`);

/** Removes the saved details of a migration's last failure. A folder that is not writable stops nothing. */
export const forgetFailure = (home: string, migration: string): Promise<void> =>
  rm(failureFile(home, migration), { force: true }).catch(() => {});

type Failure = {
  /** The file that failed. */
  readonly path?: string | undefined;
  readonly details: string | undefined;
  /** The schema and name of the table in which a key would be repeated, without quotes. */
  readonly duplicateIn?: string | undefined;
};

export class TransformError extends ExpectedError {
  readonly path: Failure['path'];
  readonly duplicateIn: Failure['duplicateIn'];
  /** Private, so that no logger serializes the rows. */
  readonly #details: string | undefined;

  constructor(message: string, { path, details, duplicateIn }: Failure) {
    super(message, 1);
    this.path = path;
    this.duplicateIn = duplicateIn;
    this.#details = details;
  }

  /** Writes the details to a file that only its owner can read, and returns an error that names it. */
  async save(home: string, migration: string): Promise<ExpectedError> {
    if (this.#details === undefined) return this;

    const file = failureFile(home, migration);
    try {
      await makeHome(home);
      await writeFile(file, `${this.#details}\n`, { flag: 'wx', mode: 0o600 });
      return new ExpectedError(
        `${this.message}. The details, which may hold personal data, are in ${file}`,
        1,
      );
    } catch (error) {
      return new ExpectedError(`${this.message}. The details could not be saved: ${messageOf(error)}`, 1);
    }
  }
}
