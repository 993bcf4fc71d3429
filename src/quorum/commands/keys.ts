import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Command } from 'commander';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import {
  loadSigningKeys,
  type PublicJwk,
  publicJwks,
  rotateSigningKeys,
  signingKeysFile,
} from '../../platform/security/signing-keys.ts';

/** Adds `quorum keys list` and `quorum keys rotate`: the keys that sign certificates and audit seals. */
export const addKeysCommand = (quorum: Command, context: CliContext): void => {
  const keys = quorum.command('keys').description('manage the keys that sign certificates and audit seals');
  keys
    .command('list')
    .description('list the keys; the first signs, and all verify')
    .option('--json', 'print the public keys as a JWK Set, like /.well-known/jwks.json')
    .addHelpText('after', '\nExample:\n  lastro quorum keys list --json > jwks.json')
    .action(async ({ json }: { json?: boolean }) => {
      const config = context.config();
      const file = signingKeysFile(config);
      // Only the database knows whether a missing key file was lost or has never been generated.
      const mayBeLost =
        file.createIfAbsent && !existsSync(file.path) && existsSync(join(config.LASTRO_HOME, 'postgres'));
      const jwks = publicJwks(
        mayBeLost ? await installationKeys(config, await context.postgres()) : await loadSigningKeys(file),
      );
      if (file.text === undefined) await warnOfMode(context, file.path);
      await writeOutput(context, json, jwks, jwks.keys.map(lineOf).join('\n'));
    });
  keys
    .command('rotate')
    .description('create a new signing key; older keys remain valid for verification')
    .option('--json', 'print the public keys after the rotation as a JWK Set')
    .addHelpText('after', ROTATE_HELP)
    .action(async ({ json }: { json?: boolean }) => {
      const { path, text } = signingKeysFile(context.config());
      if (text !== undefined)
        throw new ExpectedError(
          'CERTIFICATE_KEYS contains the keys inline, so they cannot be rotated in place: save them to a file, ' +
            'run this command with CERTIFICATE_KEYS set to its path, and deploy its new content to every process',
        );
      const jwks = publicJwks(await rotateSigningKeys(path));
      await writeOutput(context, json, jwks, jwks.keys.map(lineOf).join('\n'));
    });
};

const ROTATE_HELP = `
The private part of each older key is removed from the file, so it can only verify. Running processes keep
signing with the key they loaded until they restart.

Example:
  lastro quorum keys rotate`;

const lineOf = ({ kid, alg, iat }: PublicJwk, index: number): string =>
  `${kid}  ${alg}  ${iat === undefined ? 'age unknown' : `created ${new Date(iat * 1000).toISOString()}`}  ${index === 0 ? 'signs' : 'verifies'}`;

const warnOfMode = async ({ stderr }: CliContext, path: string): Promise<void> => {
  const mode = (await stat(path)).mode & 0o077;
  if (mode !== 0) await write(stderr, `lastro: other users can read ${path}; set its mode to 0600\n`);
};
