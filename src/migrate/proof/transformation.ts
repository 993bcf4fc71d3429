import { isDeepStrictEqual } from 'node:util';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { MigrateRequest } from '../copy/deps.ts';
import { readDefinitions } from '../copy/transform/definitions.ts';
import { changedTables } from '../copy/transform/hashes.ts';
import { transformedObjects } from '../copy/transform/objects.ts';
import { hashFiles } from '../copy/transform/transform.ts';
import type { Doubt } from '../plan/finding.ts';
import type { Transformation } from '../state/certificate.ts';
import { type Build, type Outcome, readOutcome } from '../state/transformation.ts';

/** What a certificate says about the files of transform/. */
export type TransformationProof = {
  readonly transformation?: Transformation;
  /** The tables of ddl/ that the files wrote. */
  readonly lasting: readonly string[];
  readonly doubts: readonly Doubt[];
  /** The objects that have changed since, for which `requireEqual` refuses a certificate. */
  readonly altered?: string | undefined;
};

const unsigned = (reason: string): ExpectedError =>
  new ExpectedError(`${reason}. Nothing was signed. Run \`lastro migrate run\` first`, 1);

/** The objects that were dropped, renamed or altered since the files created them. */
const redefined = async (db: Db, request: MigrateRequest, { definitions = {} }: Build): Promise<string[]> => {
  const present = await readDefinitions(db, request.plan.name, await transformedObjects(db, request));
  const facts = new Map(present.map((each) => [each.identity, each.facts]));

  return Object.keys(definitions).filter((name) => !isDeepStrictEqual(facts.get(name), definitions[name]));
};

/**
 * Returns the outcome of the present files, or undefined if there are none.
 * @throws ExpectedError if they have not run to their end on the present copy
 */
export const requireTransformed = async (db: Db, request: MigrateRequest): Promise<Outcome | undefined> => {
  const outcome = await readOutcome(db, request.plan.name);
  if (!outcome && request.files.transform.length === 0) {
    return undefined;
  }

  if (outcome?.state === 'failed') {
    throw unsigned(`The last transformation failed${outcome.failedFile ? ` in ${outcome.failedFile}` : ''}`);
  }
  if (outcome?.state !== 'done') {
    throw unsigned('transform/ has not run on the present copy');
  }

  const { files, checks } = outcome;
  if (!isDeepStrictEqual({ files, checks }, hashFiles(request.files.transform))) {
    throw unsigned('transform/ was edited after the last run');
  }
  return files.length + checks.length > 0 ? outcome : undefined;
};

/**
 * Checks that the present files ran, and that their objects are as they left them. With `isFresh`, this command has just
 * hashed those tables, so it only looks for rows that were written or deleted since.
 * @throws ExpectedError; see `requireTransformed`
 */
export const proveTransformation = async (
  db: Db,
  request: MigrateRequest,
  { isFresh = false } = {},
): Promise<TransformationProof> => {
  const outcome = await requireTransformed(db, request);
  if (!outcome) {
    return { lasting: [], doubts: [] };
  }

  const { files, checks, built } = outcome;
  const otherTables = [...built.filled, ...built.lasting];
  const hashed = [...built.created, ...otherTables, ...built.extended];
  const changed = await changedTables(db, hashed, isFresh ? built.xid : undefined);
  const altered = new Set([...changed.map(({ name }) => name), ...(await redefined(db, request, built))]);

  return {
    transformation: { files, checks, tables: [...built.created], otherTables },
    lasting: built.lasting.map(({ name }) => name),
    doubts: built.doubts,
    altered: [...altered].join(', ') || undefined,
  };
};
