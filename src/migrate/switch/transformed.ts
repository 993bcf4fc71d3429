import { chmod, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { Pool } from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import { produceOutputFile } from '../../platform/io/output-file.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { codeOf } from '../../shared/errors.ts';
import type { MigrateDeps, MigrateRequest } from '../copy/deps.ts';
import { textOf } from '../copy/target-text.ts';
import { readDefinitions } from '../copy/transform/definitions.ts';
import { changedTables, hashTable, hashTables } from '../copy/transform/hashes.ts';
import { createdTables, transformedObjects, wholeTables } from '../copy/transform/objects.ts';
import { certificateIn } from '../state/certificate.ts';
import { type MigrationRecord, readRecord } from '../state/record.ts';
import { currentOutcome, readOutcome, recordOutcome } from '../state/transformation.ts';
import { fileName } from '../tsql/names.ts';
import { certifiedTables, writeChanges } from './baseline.ts';
import { transformedTableReleasedNotice } from './notices.ts';

// A transformation cannot be reversed, so what applications write to its tables has no way back to the source.

export type TransformedChange = {
  readonly table: string;
  /** The rows that it has now; null if it was dropped or cannot be read. */
  readonly rows: number | null;
  readonly hash: string | null;
  /** False if a release up to 0.9.0 ran the cutover, which recorded no hash to compare with. */
  readonly isCertain: boolean;
};

/** The transformed tables that have changed since the cutover, or may have. */
export const transformedChanges = async (
  target: Pool,
  { plan, proof }: MigrationRecord,
): Promise<TransformedChange[]> => {
  const certificate = proof && certificateIn(proof.jws);
  if (certificate?.transformation) {
    const changed = await changedTables(target, certifiedTables(certificate));
    return changed.map(({ name, ...state }) => ({ table: name, ...state, isCertain: true }));
  }

  const outcome = await readOutcome(target, plan.name);
  if (outcome?.files.length === 0) return [];

  return Array.fromAsync(await createdTables(target, plan), async ({ identity }) => {
    const { rows, hash } = await hashTable(target, identity);
    return { table: identity, rows, hash, isCertain: false };
  });
};

export const changeText = ({ table, rows, isCertain }: TransformedChange): string => {
  if (!isCertain)
    return `${table}: an earlier release ran the cutover, so it is not known whether this transformed table has changed`;
  return `${table}: this transformed table ${rows === null ? 'was dropped or made unreadable after' : 'has changed since'} the cutover`;
};

/** @throws ExpectedError if a transformed table has changed since the cutover, and its current rows were not saved */
export const requireTransformedUnchanged = async (
  { target, notify }: MigrateDeps,
  record: MigrationRecord,
): Promise<void> => {
  const changes = await transformedChanges(target, record);
  const saved = (await readOutcome(target, record.plan.name))?.saved ?? [];
  const isSaved = ({ table, rows, hash }: TransformedChange): boolean =>
    saved.some((each) => each.name === table && each.rows === rows && each.hash === hash);

  const unsaved = changes.filter((change) => change.isCertain && !isSaved(change));
  if (unsaved.length > 0) {
    throw new ExpectedError(
      `${unsaved.map(({ table }) => table).join(', ')} changed since the cutover. No script carries a transformed table back, and the next run overwrites it. ` +
        'Save its rows with `lastro migrate rollback --out` and carry over what the source needs, or give them up with --discard-transformed',
      1,
    );
  }

  for (const change of changes) {
    const copy = isSaved(change) ? ', and `rollback --out` saved its rows' : '';
    notify?.(transformedTableReleasedNotice({ change: changeText(change), copy }));
  }
};

/** Records the transformed objects as they are now, so that the next run may replace what the applications wrote in them. */
export const giveUpTransformed = async (tx: Tx, request: MigrateRequest): Promise<void> => {
  const { name } = request.plan;
  const { built, files, checks, overwritten } = await currentOutcome(tx, name);
  const objects = await transformedObjects(tx, request);
  const definitions = await readDefinitions(tx, name, objects);
  const hashAgain = (tables: readonly { name: string }[]) =>
    hashTables(
      tx,
      tables.map((table) => table.name),
    );

  const now = {
    created: await hashTables(
      tx,
      (await wholeTables(tx, objects)).map(({ identity }) => identity),
    ),
    filled: await hashAgain(built.filled),
    definitions: Object.fromEntries(definitions.map(({ identity, facts }) => [identity, facts])),
  };
  await recordOutcome(tx, name, { state: 'due', files, checks, overwritten, built: { ...built, ...now } });
};

/** Records which rows were saved. A read-only target records nothing, and `--returned` then needs `--discard-transformed`. */
const recordSaved = async (
  target: Pool,
  migration: string,
  changes: readonly TransformedChange[],
): Promise<void> => {
  const saved = changes.flatMap(({ table, rows, hash, isCertain }) =>
    isCertain && rows !== null ? { name: table, rows, hash } : [],
  );
  if (saved.length === 0) {
    return;
  }

  await target
    .query(
      "UPDATE lastro_migrate.transformations SET outcome = jsonb_set(outcome, '{saved}', $2) WHERE migration = $1",
      [migration, JSON.stringify(saved)],
    )
    .catch((error: unknown) => {
      if (codeOf(error) !== '25006') {
        throw error;
      }
    });
};

const ownerOnly = 0o600;

export type SavedTable = {
  readonly table: string;
  readonly rows: number;
  readonly file: string;
  /** Whether the file has all rows of the table, because its changes cannot be told. */
  readonly isWhole: boolean;
};

const writePrivately = async (file: string, csv: Iterable<Buffer> | AsyncIterable<Buffer>): Promise<void> => {
  // A file that is replaced passes its permissions on.
  await chmod(file, ownerOnly).catch((error: unknown) => {
    if (codeOf(error) !== 'ENOENT') throw error;
  });
  await produceOutputFile(file, async (temporary) => {
    await chmod(temporary, ownerOnly);
    await writeFile(temporary, csv);
  });
};

/** Saves the changes of each table as a CSV file beside the rollback script, which only the file's owner can read. */
export const saveTransformed = async (
  deps: MigrateDeps,
  migration: string,
  changes: readonly TransformedChange[],
  script: string,
): Promise<SavedTable[]> => {
  const { target } = deps;
  const proof = (await readRecord(target, migration))?.proof;
  const stem = (/^\/dev\/(std|fd\/|null)/.test(script) ? basename(script) : script).replace(/\.sql$/i, '');
  const saved: SavedTable[] = [];

  for (const { table, rows } of changes) {
    if (rows === null) continue;

    const name = `${stem}.${table.split('.').map(fileName).join('.')}`;
    const isTaken = saved.some((each) => each.file === `${name}.csv`);
    const file = `${name}${isTaken ? `-${saved.length + 1}` : ''}.csv`;

    const changed = proof
      ? await writeChanges(deps, certificateIn(proof.jws), table, (csv) => writePrivately(file, csv))
      : undefined;
    if (changed === undefined) {
      await writePrivately(file, textOf(target, `TABLE ${table}`, 'FORMAT csv, HEADER'));
    }
    saved.push({ table, rows: changed ?? rows, file, isWhole: changed === undefined });
  }

  await recordSaved(target, migration, changes);
  return saved;
};
