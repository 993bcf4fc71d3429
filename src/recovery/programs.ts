import { delimiter } from 'node:path';
import { ExpectedError } from '../platform/errors.ts';
import { findPostgresBinaries, type PostgresBinaries } from '../platform/postgres/embedded-binaries.ts';

/**
 * Finds the programs of a server of this major version. Unless `LASTRO_POSTGRES_BIN` names their
 * folder, it looks where Debian and Red Hat install them, then on the PATH, and last in Lastro's own package.
 * @throws ExpectedError if this machine has none
 */
export const findServerPrograms = async (
  version: string,
  configured: string | undefined,
  purpose = 'a drill',
): Promise<PostgresBinaries> => {
  if (configured) {
    const found = await findPostgresBinaries(configured);
    if (found.version === version) return found;
    throw new ExpectedError(
      `LASTRO_POSTGRES_BIN has PostgreSQL ${found.version}, but ${purpose} needs the server's version, ${version}`,
    );
  }

  const onPath = (process.env['PATH'] ?? '').split(delimiter).filter(Boolean);
  for (const folder of [
    `/usr/lib/postgresql/${version}/bin`,
    `/usr/pgsql-${version}/bin`,
    ...onPath,
    undefined,
  ]) {
    const found = await findPostgresBinaries(folder).catch(() => undefined);
    if (found?.version === version) return found;
  }
  throw new ExpectedError(
    `${purpose} needs the server programs of PostgreSQL ${version}, and this machine has none. Install them (Debian: postgresql-${version}), or set LASTRO_POSTGRES_BIN to their folder`,
  );
};
