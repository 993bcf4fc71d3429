import { readFile } from 'node:fs/promises';
import { findTable, refreshReaders } from '../../lake/lake.ts';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { printNotices } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type CommandDeps, withDeps } from '../dependencies.ts';
import { entryHadSchema } from '../edits.ts';
import { loadEventSchemas } from '../parsing/event-schemas.ts';
import { rememberedSchema } from '../remembered.ts';
import { replayQuarantine } from '../replay.ts';
import { type QuarantineFilter, showQuarantined } from '../writing/quarantine.ts';
import { declaredOptions } from './consolidate.ts';

export type QuarantineOptions = QuarantineFilter & {
  table: string;
  json?: boolean;
  file?: string;
  domains?: string;
  schema?: string;
};

/**
 * Throws if the events table does not exist, so that a missing table is not mistaken for an empty quarantine.
 */
const checkEvents = async ({ lake }: CommandDeps, table: string): Promise<void> => {
  if (await findTable(lake, table)) return;
  throw new ExpectedError(`table ${table} not found; see lastro tables`, 1);
};

/** `lastro quarantine show` */
export const showCommand = (context: CliContext, id: string, { table }: QuarantineOptions): Promise<void> =>
  withDeps(context, {}, async (deps) => {
    await checkEvents(deps, table);
    const found = await showQuarantined(deps, table, id);
    if (!found) throw new ExpectedError(`entry ${id} not found in the quarantine of ${table}`, 1);
    const { raw, ...facts } = found;
    await write(context.stderr, `${JSON.stringify(facts, null, 2)}\n`);
    await write(context.stdout, raw);
  });

/** `lastro quarantine replay` */
export const replayCommand = (context: CliContext, options: QuarantineOptions): Promise<void> =>
  withDeps(context, { ...declaredOptions(context, options.table), ...options }, async (deps) => {
    if (options.file !== undefined && options.id === undefined) {
      throw new ExpectedError('--file replaces the content of one entry and requires --id');
    }
    await checkEvents(deps, options.table);
    const replacement = options.file === undefined ? undefined : await readFile(options.file);
    const request = { table: options.table, filter: options, signal: context.signal };
    const report = { notice: printNotices(context.stderr) };
    // If the table's entry has lost its schema, a new event would be loaded unchecked too.
    const isDeclared = declaredOptions(context, options.table).source !== undefined;
    const isRemoved = isDeclared && (await entryHadSchema(deps.pool, options.table));
    const remembered = isDeclared || deps.schemas ? undefined : await rememberedSchema(deps, options.table);
    const schemas = remembered
      ? await loadEventSchemas(remembered)
      : (deps.schemas ?? (isRemoved ? [] : undefined));
    const replayed = await replayQuarantine({ ...deps, schemas, report }, { ...request, replacement });
    await deps.deliver?.(context.signal);
    const { pieces, rows, stillBad, runId } = replayed;
    const isFiltered = Boolean(options.id ?? options.reason ?? options.key ?? options.run);
    const text = `Replayed ${plainCount(pieces, 'entry', 'entries')} into ${plainCount(rows, 'row')}${runId === null ? '' : ` (${runId})`}; ${stillBad.length} remain in quarantine${isFiltered ? ' among those selected' : ''}`;
    const stale = await refreshReaders(context, deps, [options.table]);
    await writeOutput(context, options.json, { ...replayed, ...stale.fields }, text + stale.text);

    if (stillBad.length > 0) {
      const dismissing = `lastro quarantine dismiss --table ${options.table} --id ID --note TEXT`;
      await write(context.stderr, `To set aside an entry that will never be valid: ${dismissing}\n`);
      context.setExitCode(1);
    }
  });
