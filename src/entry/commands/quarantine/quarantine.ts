import { type Command, Option } from 'commander';
import { loadConsolidateQuarantine } from '../../../consolidate/cli.ts';
import {
  openQuarantines,
  type QuarantineCount,
  type QuarantineEntry,
  type Quarantines,
} from '../../../flows/flows.ts';
import {
  dismissEntries,
  type EntryFilter,
  forgetDismissals,
  openConfiguredLake,
  type Quarantine,
  quarantineKinds,
  readDismissals,
} from '../../../lake/lake.ts';
import { loadPipelineQuarantine } from '../../../pipelines/cli.ts';
import { type CliContext, type RegisterCommands, write, writeOutput } from '../../../platform/cli/context.ts';
import { effect } from '../../../platform/cli/effects.ts';
import { jsonOption } from '../../../platform/cli/json-option.ts';
import { integerOption } from '../../../platform/cli/numbers.ts';
import { printableTable } from '../../../platform/cli/table.ts';
import { ExpectedError } from '../../../platform/errors.ts';
import { runOrigin } from '../../../platform/jobs/runs.ts';
import { plainCount } from '../../../shared/wording/counted.ts';
import { pipelineReasons } from './reasons.ts';

type Selection = { table?: string; kind?: string; json?: boolean };
type ListOptions = Selection & EntryFilter & { limit?: number };
type ReplayOptions = EntryFilter & {
  table: string;
  file?: string;
  domains?: string;
  schema?: string;
  json?: boolean;
};
type DismissOptions = EntryFilter & {
  table: string;
  note?: string;
  all?: boolean;
  undo?: boolean;
  dryRun?: boolean;
  json?: boolean;
};

const defaultLimit = 1_000;
const empty = 'The quarantine is empty.';

const help = `
--table is the table that the input was meant for: silver.NAME for a pipeline, bronze.NAME for a stream.

Examples:
  lastro quarantine summary
  lastro quarantine list --kind stream
  lastro quarantine list --table kconnect.events --reason duplicate_key
  lastro quarantine show q_1f… --table kconnect.events > bad.json
  lastro quarantine replay --table kconnect.events --reason too_large
  lastro quarantine replay --table kconnect.events --id q_1f… --file corrected.json
  lastro quarantine replay --table silver.bcb_ptax
  lastro quarantine dismiss --table kconnect.events --reason malformed --note "Test events of the producer"
  lastro quarantine list --table kconnect.events --dismissed`;

/** `lastro quarantine`: one command over the separate quarantines of consolidation, pipelines, streams and loads. */
export const register: RegisterCommands = (program, context) => {
  const quarantine = program
    .command('quarantine')
    .description('inspect, replay or dismiss input that a consolidation, pipeline, stream or load rejected')
    .addHelpText('after', help);
  const tableFlag = '--table <namespace.name>';
  const selecting = (command: Command): Command =>
    command
      .option(tableFlag, 'filter by target table')
      .addOption(new Option('--kind <kind>', 'filter by kind').choices(Object.keys(quarantineKinds)));
  const filtering = (command: Command): Command =>
    command
      .option('--reason <reason>', 'filter by reason, as listed by `lastro quarantine summary`')
      .option(
        '--key <key>',
        'filter by origin: object key, file name, bronze response id or stream partition',
      )
      .option('--run <run>', 'filter by the id of a consolidation or load run');
  selecting(effect(quarantine.command('summary'), 'reads'))
    .description('count the quarantined entries by table and reason')
    .option(...jsonOption)
    .action((options: Selection) => summary(context, options));
  filtering(selecting(effect(quarantine.command('list', { isDefault: true }), 'reads')))
    .description('list quarantined entries, oldest first')
    .option('--limit <count>', 'max number of entries (default: 1,000)', integerOption())
    .option('--dismissed', 'list the dismissed entries instead, with their notes')
    .option(...jsonOption)
    .action((options: ListOptions) => list(context, options));
  effect(quarantine.command('show'), 'reads')
    .description('print the original content of an entry; its metadata goes to standard error')
    .argument('<id>', 'entry id')
    .requiredOption(tableFlag, 'target table')
    .option('--json', 'print the metadata and the Base64 content as JSON')
    .action((id: string, options: { table: string; json?: boolean }) => show(context, id, options));
  filtering(effect(quarantine.command('replay'), 'writes').requiredOption(tableFlag, 'target table'))
    .description(
      'reprocess the entries of a consolidation or pipeline after a fix; exit code 1 if any remain invalid',
    )
    .option('--id <id>', 'replay only this entry')
    .option('--file <path>', 'corrected content for the entry selected by --id')
    .option('--domains <folder>', 'SQL models to refresh from the events')
    .option('--schema <path>', 'JSON Schema that the entries must match, as for lastro consolidate')
    .option(...jsonOption)
    .action((options: ReplayOptions) => replay(context, options));
  filtering(effect(quarantine.command('dismiss'), 'writes').requiredOption(tableFlag, 'target table'))
    .description('set aside entries that will never be valid, so that they are no longer counted or replayed')
    .option('--id <id>', 'dismiss only this entry')
    .option('--all', 'dismiss every open entry of the table')
    .option('--note <text>', 'why the entries are dismissed; required, except with --undo')
    .addOption(new Option('--undo', 'return dismissed entries to the quarantine').conflicts('note'))
    .option('--dry-run', 'only count the selected entries')
    .option(...jsonOption)
    .action((options: DismissOptions) => dismiss(context, options));
};

const open = async (context: CliContext): Promise<Quarantines> => {
  const [config, pool] = [context.config(), await context.postgres()];
  const opened = new AsyncDisposableStack();
  const { lake, close } = await openConfiguredLake({ config, pool });
  opened.defer(close);

  const reader = opened.use(openQuarantines({ db: pool, lake, home: config.LASTRO_HOME }));
  return { ...reader, [Symbol.asyncDispose]: () => opened.disposeAsync() };
};

/**
 * Finds the selected quarantines.
 * @throws ExpectedError if `table` does not exist, so that a typo does not look like an empty quarantine
 */
const find = async (quarantines: Quarantines, { table, kind }: Selection): Promise<Quarantine[]> => {
  const found = await quarantines.find({ table, kind });
  if (table === undefined || found.length > 0 || (await quarantines.hasTable(table))) return found;
  throw new ExpectedError(`table ${table} not found; see lastro tables`, 1);
};

const summary = async (context: CliContext, options: Selection): Promise<void> => {
  await using quarantines = await open(context);
  const counts: QuarantineCount[] = [];
  for (const each of await find(quarantines, options)) counts.push(...(await quarantines.count(each)));

  const rows = counts.map(({ kind, table, entries, newestAt, reason }) => {
    const meaning = kind === 'pipeline' ? pipelineReasons[reason] : undefined;
    return { kind, table, entries, newest: newestAt, reason: meaning ? `${reason} (${meaning})` : reason };
  });
  await writeOutput(context, options.json, counts, rows.length > 0 ? printableTable(rows) : empty);

  if (rows.length > 0 && !options.json) {
    await write(
      context.stderr,
      'To see what is wrong with each entry: lastro quarantine list --table TABLE\n',
    );
  }
};

/** @throws ExpectedError for `--run`, if the entries have no run id */
const checkRunFilter = ({ kind }: Quarantine, { run }: EntryFilter): void => {
  if (run !== undefined && kind.fields.runId === undefined) {
    throw new ExpectedError(`--run does not apply: ${kind.name} entries have no run id`);
  }
};

const list = async (context: CliContext, options: ListOptions): Promise<void> => {
  const { table, dismissed, limit = defaultLimit } = options;
  await using quarantines = await open(context);
  const found = await find(quarantines, options);

  const [first] = found;
  if (table !== undefined && first) checkRunFilter(first, options);

  let all: (QuarantineEntry & { readonly note?: string })[] = [];
  for (const each of found) {
    const dismissals = dismissed ? await readDismissals(await context.postgres(), each.table) : undefined;
    const listed = await quarantines.list(each, options, limit + 1);
    all = all.concat(listed.map((entry) => ({ ...entry, ...dismissals?.get(entry.id) })));
  }
  const entries = all
    .sort((a, b) => Date.parse(a.quarantinedAt) - Date.parse(b.quarantinedAt))
    .slice(0, limit);

  const rows = entries.map(({ id, kind, table: name, key, position, reason, message, note }) => ({
    id,
    kind,
    table: name,
    origin: `${key}#${position}`,
    reason: message === '' ? reason : `${reason} (${message})`,
    ...(dismissed && { note: note ?? '' }),
  }));
  const none = dismissed ? 'No entry is dismissed.' : empty;
  await writeOutput(context, options.json, entries, rows.length > 0 ? printableTable(rows) : none);
  if (all.length > limit) await write(context.stderr, `(showing the first ${limit}; use --limit for more)\n`);
};

const dismiss = async (context: CliContext, options: DismissOptions): Promise<void> => {
  const { table, undo = false, dryRun = false } = options;
  const note = options.note?.trim() ?? '';
  if (!undo && note === '') throw new ExpectedError('say why the entries are dismissed, with --note TEXT');

  const isFiltered = [options.id, options.reason, options.key, options.run].some(
    (value) => value !== undefined,
  );
  if (!isFiltered && !options.all && !undo && !dryRun) {
    throw new ExpectedError(
      'say which entries to dismiss, with --id, --reason, --key or --run, or pass --all',
    );
  }

  await using quarantines = await open(context);
  const [found] = await find(quarantines, { table });
  if (found) checkRunFilter(found, options);

  const ids = found ? await quarantines.ids(found, { ...options, dismissed: undo }) : [];
  if (isFiltered && ids.length === 0) {
    throw new ExpectedError(
      `no ${undo ? 'dismissed' : 'open'} entry of ${table} matches; see lastro quarantine list --table ${table}${undo ? ' --dismissed' : ''}`,
      1,
    );
  }

  const db = await context.postgres();
  if (!dryRun && undo) await forgetDismissals(db, table, isFiltered ? ids : undefined);
  if (!dryRun && !undo) await dismissEntries(db, { table, ids, note, by: runOrigin(context.env).startedBy });

  const entries = `${plainCount(ids.length, 'entry', 'entries')} of ${table}`;
  const done = undo ? `Returned ${entries} to the quarantine.` : `Dismissed ${entries}.`;
  const text = dryRun ? `Dry run: would ${undo ? 'return' : 'dismiss'} ${entries}.` : done;
  await writeOutput(context, options.json, { table, entries: ids.length, undo, dryRun }, text);
};

const show = async (
  context: CliContext,
  id: string,
  { table, json }: { table: string; json?: boolean },
): Promise<void> => {
  await using quarantines = await open(context);
  const [found] = await find(quarantines, { table });
  const dismissal = (await readDismissals(await context.postgres(), table)).get(id);
  if (found?.kind.name === 'consolidate' && !json && !dismissal) {
    return (await loadConsolidateQuarantine()).showCommand(context, id, { table });
  }

  const stored = found && (await quarantines.read(found, { id, dismissed: dismissal !== undefined }));
  const entry = stored && { ...stored, ...dismissal };
  if (!entry) throw new ExpectedError(`entry ${id} not found in the quarantine of ${table}`, 1);
  if (json) return writeOutput(context, json, entry, '');

  const { contentBase64, ...metadata } = entry;
  const text = JSON.stringify(metadata, null, 2);
  await write(context.stderr, `${text}\n`);
  await write(context.stdout, Buffer.from(contentBase64, 'base64'));
};

const kindOf = async (context: CliContext, table: string) => {
  await using quarantines = await open(context);
  return (await find(quarantines, { table }))[0]?.kind.name;
};

const replay = async (context: CliContext, options: ReplayOptions): Promise<void> => {
  const { table, json, ...others } = options;
  const kind = await kindOf(context, table);
  if (kind === 'stream')
    throw new ExpectedError(
      'stream events cannot be replayed: ask the producer to resend them; see docs/runbooks/stream-quarantine.md',
      1,
    );
  if (kind === 'load')
    throw new ExpectedError(
      'rows of a load cannot be replayed: undo the load with `lastro load rollback RUN` and load the corrected file, or load only the corrected rows',
      1,
    );
  if (kind !== 'pipeline') return (await loadConsolidateQuarantine()).replayCommand(context, options);
  const [unsupported] = Object.keys(others);
  if (unsupported)
    throw new ExpectedError(
      `--${unsupported} does not apply: a pipeline replay rebuilds all of silver from bronze`,
    );
  const left = await (await loadPipelineQuarantine()).replayTableCommand(context, table, {
    json,
  });
  if (left > 0) context.setExitCode(1);
};
