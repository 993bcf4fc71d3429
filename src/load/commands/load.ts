import { join, resolve } from 'node:path';
import { type ReaderFlags, readerOptions } from '../../files/reader-options.ts';
import {
  configuredPolicies,
  openConfiguredLake,
  openLakeCache,
  parseTableName,
  refreshReaders,
  zoneOfNewTimes,
} from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { openProgressLine } from '../../platform/cli/progress-line.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { isSourceZone, sourceZoneExpected } from '../../platform/databases/zone.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { concludeRun } from '../../platform/jobs/conclude-run.ts';
import { isInline } from '../../platform/yaml-file.ts';
import { databaseKind } from '../../shared/database-url.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type LoadDeps, type LoadRequest, load, previewLoad, rollbackLoad } from '../load.ts';
import { type PersonalFlags, parseRetain, personalOf } from '../personal.ts';
import { readRecipe } from '../recipe/recipe.ts';
import { heldBackText } from '../replacing/held-back.ts';
import { listCommand } from './list.ts';
import { progressText, readAgainAdvice, summaryText } from './summary-text.ts';

export type LoadFlags = ReaderFlags &
  PersonalFlags &
  Pick<
    LoadRequest,
    | 'format'
    | 'append'
    | 'changedFiles'
    | 'allSheets'
    | 'replace'
    | 'replaceBy'
    | 'maxShrink'
    | 'rename'
    | 'key'
    | 'precedence'
    | 'evolve'
    | 'force'
    | 'maxQuarantined'
    | 'readers'
    | 'origin'
    | 'fromName'
    | 'partitions'
    | 'ignoreTotals'
  > & {
    readonly recipe?: string;
    readonly constant?: LoadRequest['constants'];
    readonly table?: string;
    readonly sourceTable?: string;
    readonly sourceZone?: string;
    readonly query?: string;
    readonly list?: boolean;
    readonly dryRun?: boolean;
    readonly check?: boolean;
    readonly json?: boolean;
  };

export const withDeps = async <Result>(
  context: CliContext,
  work: (deps: LoadDeps) => Promise<Result>,
): Promise<Result> => {
  const config = context.config();
  const pool = await context.postgres();
  const folder = await workFolder(config.LASTRO_HOME);
  const progress = openProgressLine(context.stderr);
  const { lake, close } = await openConfiguredLake({ config, pool });
  try {
    return await work({
      pool,
      lake,
      files: await openLakeCache(lake, join(folder, 'load-cache')),
      workFolder: folder,
      policies: await configuredPolicies(config),
      usesGlue: config.LAKE_CATALOG !== 'jdbc',
      s3: { region: config.AWS_REGION, endpoint: config.AWS_ENDPOINT_URL },
      stdin: context.stdin,
      onProgress: (step, state) => progress.show(() => progressText(step, state, progress.isTerminal)),
    });
  } finally {
    progress.end();
    await close();
  }
};

const sourceOf = (
  sources: readonly string[],
  { sourceTable: table, query, sourceZone: zone }: LoadFlags,
): LoadRequest['from'] => {
  const [url] = sources;
  if (url === undefined) throw new ExpectedError('expected a file to load; see lastro load --help');
  const kind = sources.map(databaseKind).find(Boolean);
  if (!kind) {
    if (table !== undefined || query !== undefined)
      throw new ExpectedError('--source-table and --query need a postgres:// source, or a mysql:// one');
    if (zone !== undefined)
      throw new ExpectedError('--source-zone needs a database; for a file, see --time-zone');
    return sources;
  }

  if (zone !== undefined && !isSourceZone(zone))
    throw new ExpectedError(`--source-zone: ${sourceZoneExpected}, found ${zone}`);
  if (sources.length > 1)
    throw new ExpectedError(`a ${kind}:// source cannot be combined with other sources`);
  if (table !== undefined && query === undefined) return { url, table, zone };
  if (query !== undefined && table === undefined) return { url, query, zone };
  throw new ExpectedError(`a ${kind}:// source needs either --source-table or --query`);
};

/**
 * Rebuilds the command line with absolute paths, so that a worker can retry it. Returns undefined for
 * standard input, which cannot be replayed, and for a database, whose password must not be stored.
 */
const retryArguments = (sources: readonly string[], flags: LoadFlags): string[] | undefined => {
  if (sources.some((source) => /^(-$|\/dev\/(fd|stdin))/.test(source) || databaseKind(source)))
    return undefined;
  const options = Object.entries(flags).flatMap(([name, value]): string[] => {
    const flag = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (name === 'header') return value ? [] : ['--no-header'];
    if (name === 'json' || name === 'check' || value === undefined) return [];
    if (name === 'recipe' && !isInline(String(value))) return [`--recipe=${resolve(String(value))}`];
    if (typeof value === 'boolean') return [`--${value ? '' : 'no-'}${flag}`];
    if (typeof value !== 'object' || Array.isArray(value)) return [`--${flag}=${value}`];
    return Object.entries(value).map(
      ([key, one]) => `--${flag}=${key}${name === 'readers' ? ':' : '='}${one}`,
    );
  });
  return [...options, ...sources.map((source) => (source.startsWith('s3://') ? source : resolve(source)))];
};

const buildRequest = (context: CliContext, sources: readonly string[], flags: LoadFlags): LoadRequest => {
  const from = sourceOf(sources, flags);
  const { table, replace, key, evolve, force, maxQuarantined, readers } = flags;
  if (table === undefined)
    throw new ExpectedError('expected --table NAMESPACE.NAME, such as --table credito.carteira');
  parseTableName(table);

  return {
    ...{ from, table, replace, key, evolve, force, maxQuarantined, readers },
    append: flags.append,
    changedFiles: flags.changedFiles,
    allSheets: flags.allSheets,
    personal: personalOf(flags),
    retain: parseRetain(flags),
    precedence: flags.precedence,
    format: flags.format,
    replaceBy: flags.replaceBy,
    maxShrink: flags.maxShrink,
    rename: flags.rename,
    partitions: flags.partitions,
    ignoreTotals: flags.ignoreTotals,
    ...{ origin: flags.origin, fromName: flags.fromName, constants: flags.constant },
    recipe: flags.recipe === undefined ? undefined : readRecipe(flags.recipe),
    reader: readerOptions(flags),
    retryArguments: retryArguments(sources, flags),
    signal: context.signal,
  };
};

export const loadCommand = async (
  context: CliContext,
  sources: readonly string[],
  flags: LoadFlags,
): Promise<void> => {
  if (flags.list) {
    sourceOf(sources, flags);
    return listCommand(context, sources);
  }

  await concludeRun(context, { flags }, async () => {
    const request = buildRequest(context, sources, flags);
    const summary = await withDeps(context, async (deps) =>
      (flags.dryRun ? previewLoad : load)(deps, {
        ...request,
        defaultZone: await zoneOfNewTimes(deps, request.table),
      }),
    );
    const { runId, files, alreadyLoaded, heldBack = [] } = summary;
    const statesReading = Object.values(request.reader ?? {}).some((value) => value !== undefined);
    const hasUnusedOptions = statesReading && files.length === 0 && alreadyLoaded.length > 0;

    const fields = { ...summary, files: files.map(({ unusualColumns: _, ...file }) => file) };
    return {
      result: { runId, fields, incomplete: heldBack.map(heldBackText) },
      text: summaryText(summary) + (hasUnusedOptions ? `\n${readAgainAdvice(summary)}` : ''),
    };
  });
};

export const rollbackCommand = async (
  context: CliContext,
  runId: string,
  { json, dryRun }: { json?: boolean; dryRun?: boolean },
): Promise<void> => {
  const { undone, stale } = await withDeps(context, async (deps) => {
    const undone = await rollbackLoad(deps, { runId, dryRun, signal: context.signal });
    return { undone, stale: await refreshReaders(context, deps, dryRun ? [] : [undone.table]) };
  });

  const action = dryRun ? 'Dry run: would roll back' : 'Rolled back';
  const lines = [`${action} ${runId}: ${plainCount(undone.rows, 'row')} of ${undone.table}.`];
  if (undone.restored > 0) {
    lines.push(
      `${dryRun ? 'Would restore' : 'Restored'} ${plainCount(undone.restored, 'row')} that it had replaced.`,
    );
  }
  if (!dryRun) {
    lines.push(
      'Its input no longer counts as loaded. If a file was wrong, correct or remove it, or the next load reads it again.',
    );
  }
  await writeOutput(context, json, { ...undone, ...stale.fields }, lines.join('\n') + stale.text);
};
