import type { Tx } from '../../platform/postgres/pool.ts';
import type { PlanFiles, PlanSql } from '../plan/plan-folder.ts';
import { statementsOf } from '../plan/statements.ts';
import { sqlHash } from '../state/applied.ts';
import { copiedOids } from '../state/objects.ts';
import { ownParts } from '../state/parts.ts';
import type { Build, Outcome, Part } from '../state/transformation.ts';
import type { MigrateRequest } from './deps.ts';
import type { RunFile } from './emptied-tables.ts';
import { watchOthersRows } from './others-rows.ts';
import { type Refusal, rebuild } from './rebuild.ts';
import { TransformError } from './transform-failure.ts';
import { runStatements } from './transform-file.ts';
import { createdTables } from './transformed-tables.ts';

// Decides whether the files of transform/ run in place or on an empty schema, and keeps the record of that.

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

const hashOfAll = (files: readonly PlanSql[]): string => sqlHash(files.map(({ sql }) => sql).join('\0'));

const derivesColumns = /^create (\w+ )?table [^(]*( as |\( like |\([^()]*\) as )|^(select|with) .* into /is;

/** The hash of ddl/ and views/, if a table of the transformation takes its columns from a query or another table. */
const inputsOf = ({ before, after, transform }: PlanFiles): string | undefined => {
  const statements = transform.flatMap(({ sql }) => statementsOf(sql));
  const derives = statements.some(({ text }) => derivesColumns.test(text) && !/ insert into /i.test(text));
  return derives ? hashOfAll([...before, ...after]) : undefined;
};

/** Whether the objects were built from other files. A file that was added at the end runs as it would on a new target. */
export const isOutdated = (build: Build, due: Pick<Outcome, 'files'>, files: PlanFiles): boolean =>
  build.files === null ||
  build.files.some(({ sha256 }, at) => sha256 !== due.files[at]?.sha256) ||
  (build.inputs !== undefined && build.inputs !== inputsOf(files));

/** Whether exactly these files built the objects. */
export const isRepeated = (build: Build, due: Pick<Outcome, 'files'>, files: PlanFiles): boolean =>
  !isOutdated(build, due, files) && build.files?.length === due.files.length;

/** Runs `work`, and returns the parts that it added to copied tables. */
const withAddedParts = async <Result>(
  tx: Tx,
  { plan }: Request,
  work: () => Promise<Result>,
): Promise<{ result: Result; added: Part[] }> => {
  const copied = await copiedOids(tx, plan);
  const keyOf = ({ type, identity }: Part): string => `${type} ${identity}`;

  const before = new Set((await ownParts(tx, plan.name, copied)).map(keyOf));
  const result = await work();
  const added = (await ownParts(tx, plan.name, copied)).filter((part) => !before.has(keyOf(part)));
  return { result, added };
};

/** Says why a rebuild is not even tried, if it is not. */
const knownObstacle = (
  due: Outcome,
  build: Build,
  files: PlanFiles,
  isFrozen: boolean,
): Build['obstacle'] => {
  if (due.committingFile !== undefined) {
    return { reason: `${due.committingFile} has a COMMIT. Remove its BEGIN and COMMIT` };
  }
  // The same cutover has tried before it froze the source.
  return isFrozen || build.obstacle?.failingFiles === hashOfAll(files.transform) ? build.obstacle : undefined;
};

type Building<Result> = {
  readonly due: Outcome & { readonly build: Build };
  readonly isFrozen: boolean;
  readonly runFiles: (runFile: RunFile) => Promise<Result>;
  readonly notify: ((notice: string) => void) | undefined;
};

/**
 * Runs the files of transform/: on an empty schema if they have changed and that loses nothing, and otherwise in place.
 * The caller completes the returned build with the tables' hashes.
 * @throws TransformError
 */
export const buildTransformed = async <Result>(
  tx: Tx,
  request: Request,
  { due, isFrozen, runFiles, notify }: Building<Result>,
): Promise<{ result: Result; build: Build }> => {
  const { plan, files } = request;
  const earlier = due.build;
  const current = { files: due.files, inputs: inputsOf(files), obstacle: undefined };

  const isChanged = isOutdated(earlier, due, files);
  const isRepeat = isRepeated(earlier, due, files);
  const run = async (runFile: RunFile) =>
    isRepeat
      ? { result: await runFiles(runFile), added: [] }
      : withAddedParts(tx, request, () => runFiles(runFile));

  // An earlier file that committed left tables that are not recorded as the transformation's.
  const hasRun =
    earlier.files !== null || earlier.obstacle !== undefined || (await createdTables(tx, plan)).length > 0;
  let obstacle = isChanged && hasRun ? knownObstacle(due, earlier, files, isFrozen) : undefined;
  let refusal: Refusal | undefined;

  if (isChanged && obstacle === undefined && due.committingFile === undefined) {
    const outcome = await rebuild(tx, request, earlier, () => run(runStatements));
    if ('result' in outcome) {
      for (const notice of outcome.notices) {
        notify?.(notice);
      }

      const { result, added } = outcome.result;
      return {
        result,
        build: { ...earlier, ...current, written: [], emptied: [], horizon: undefined, parts: added },
      };
    }
    if (outcome.failure && !hasRun) {
      throw outcome.failure;
    }

    refusal = outcome;
    obstacle = {
      reason: outcome.reason,
      ...(outcome.failure && { failingFiles: hashOfAll(files.transform) }),
    };
  }

  const watch = await watchOthersRows(tx, request, earlier);

  // The error on an empty schema is the one that a new target would give.
  const { result, added } = await run(watch.runFile).catch((error: unknown) => {
    if (obstacle && !refusal?.failure) {
      notify?.(`transform/ ran in place, on the tables of its earlier files: ${obstacle.reason}.`);
    }
    throw error instanceof TransformError ? (refusal?.failure ?? error) : error;
  });
  if (refusal?.failure) {
    notify?.(`On an empty schema, ${refusal.failure.message.replace('. Nothing was transformed', '')}.`);
  }

  const build: Build = {
    ...earlier,
    ...(obstacle ? { files: null, obstacle } : current),
    ...(await watch.findings()),
    parts: [...earlier.parts, ...added],
  };
  return { result, build };
};
