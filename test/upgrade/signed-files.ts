// The signed files that a release issues, and their verification by this checkout's commands.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { register as registerArchive } from '../../src/entry/commands/archive.ts';
import { register as registerMigrate } from '../../src/migrate/cli.ts';
import { loadCommands } from '../../src/quorum/cli.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { checkout, isSince, type Version } from './releases.ts';

const { register: registerQuorum } = await loadCommands('verify');

const verifiers = {
  quorum: { register: registerQuorum, keysOption: '--jwks' },
  archive: { register: registerArchive, keysOption: '--keys' },
  migrate: { register: registerMigrate, keysOption: '--keys' },
};

/** Each file, with the first release that signed one and the group of commands that verifies it. */
const signedFiles: Record<string, { since: Version; verifier: keyof typeof verifiers }> = {
  'partners-order.json': { since: '0.1.0', verifier: 'quorum' },
  'archive-receipt.json': { since: '0.1.0', verifier: 'archive' },
  'migration.jws': { since: '0.2.0', verifier: 'migrate' },
  'order.pdf': { since: '0.2.0', verifier: 'quorum' },
  'statement.pdf': { since: '0.4.0', verifier: 'quorum' },
  'erasure-receipt.pdf': { since: '0.8.0', verifier: 'quorum' },
};

export const keysFile = 'jwks.json';

export const signedFilesOf = (version: Version): string[] =>
  Object.keys(signedFiles).filter((name) => isSince(version, signedFiles[name].since));

export const samplesOf = (version: Version): string => join(checkout, 'test/fixtures/signed', version);

/** Verifies a file with the public keys in its folder, and without a database. */
export const verifySigned = (folder: string, name: string) => {
  const { verifier } = signedFiles[name];
  const { register, keysOption } = verifiers[verifier];
  const args = [verifier, 'verify', join(folder, name), keysOption, join(folder, keysFile), '--json'];

  return runCommand(register, args, { pool: undefined });
};

export const assertVerifies = async (folder: string, name: string, version: Version): Promise<void> => {
  const { exitCode, stdout } = await verifySigned(folder, name);

  // That release signed no manifest of the pages, so only the attached certificate can be verified.
  if (name === 'order.pdf' && version === '0.2.0') {
    const { status, attached } = JSON.parse(stdout);
    assert.deepEqual([status, attached?.status], ['pages_not_checked', 'authentic']);
  } else {
    assert.equal(exitCode, 0, stdout);
  }
};

/** Copies a release's signed files and its public keys into the repository. */
export const saveSamples = (folder: string, version: Version): void => {
  mkdirSync(samplesOf(version), { recursive: true });

  for (const name of [keysFile, ...signedFilesOf(version)]) {
    copyFileSync(join(folder, name), join(samplesOf(version), name));
  }
};
