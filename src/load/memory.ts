/**
 * What a table remembers about how it is written. A load without a mode takes the table's. A load that states another
 * mode leaves the table with two, and the next load must then state one, which stays.
 */
import { z } from 'zod';
import { keyProperty, type Table } from '../lake/lake.ts';
import { titleKey } from '../platform/columns/names.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { LoadedFile } from './journal.ts';
import type { LoadRequest } from './request.ts';

export const memoryProperty = 'lastro.load';

const columnList = z.array(z.string()).readonly();

/** An append has none of these fields. */
const modeSchema = z.object({
  replace: z.boolean().optional(),
  key: columnList.optional(),
  replaceBy: columnList.optional(),
});

const memorySchema = z.object({
  modes: z.array(modeSchema),
  changedFiles: z.enum(['correction', 'delivery']).optional(),
});

type WriteMode = z.output<typeof modeSchema>;
export type Memory = z.output<typeof memorySchema>;

export const emptyMemory: Memory = { modes: [] };

export const memoryProperties = (memory: Memory): Record<string, string> => ({
  [memoryProperty]: JSON.stringify(memory),
});

/** Returns the options that state a mode. */
export const modeFlags = ({ replace, key, replaceBy }: WriteMode): string[] => {
  const flags = [
    ...(replace ? ['--replace'] : []),
    ...(key ? ['--key', key.join(',') || 'COLUMNS'] : []),
    ...(replaceBy ? ['--replace-by', replaceBy.join(',') || 'COLUMNS'] : []),
  ];
  return flags.length > 0 ? flags : ['--append'];
};

const identityOf = ({ replace = false, key, replaceBy }: WriteMode): string =>
  JSON.stringify([replace, key?.map(titleKey).sort(), replaceBy?.map(titleKey).sort()]);

const distinct = (modes: readonly WriteMode[]): WriteMode[] => [
  ...new Map(modes.map((mode) => [identityOf(mode), mode])).values(),
];

type RecordedLoad = { mode: string | null; key: string[] | null; arguments: string[] | null };

/** The modes of the loads that wrote a table before it had a memory. A run may not have recorded its columns. */
const recordedModes = async (db: Db, table: Table, files: readonly LoadedFile[]): Promise<WriteMode[]> => {
  const { rows } = await db.query<RecordedLoad>(
    `SELECT details ->> 'mode' AS mode, details -> 'key' AS key, input -> 'arguments' AS arguments
     FROM runs WHERE run_id = ANY ($1) ORDER BY seq`,
    [[...new Set(files.map(({ runId }) => runId))]],
  );
  const declaredKey = columnList.parse(JSON.parse(table.metadata.properties[keyProperty] ?? '[]'));

  const modes = rows.map((load): WriteMode => {
    const option = load.arguments?.find((word) => word.startsWith('--replace-by='));
    switch (load.mode) {
      case 'upsert':
        return { key: load.key ?? declaredKey };
      case 'replace':
        return { replace: true, key: load.key ?? undefined };
      case 'replace-by':
        return { replaceBy: option?.slice('--replace-by='.length).split(',') ?? [] };
      default:
        return {};
    }
  });
  return distinct(modes);
};

/** @param files every file that was loaded into the table, including the replaced ones */
export const memoryOf = async (db: Db, table: Table, files: readonly LoadedFile[]): Promise<Memory> => {
  const stored = table.metadata.properties[memoryProperty];
  return stored === undefined
    ? { modes: await recordedModes(db, table, files) }
    : memorySchema.parse(JSON.parse(stored));
};

/** The mode of a load that states none. Undefined if the user must choose. */
const usualMode = ({ modes }: Memory): WriteMode | undefined => {
  const [mode = {}, ...others] = modes;
  const lacksColumns = mode.key?.length === 0 || mode.replaceBy?.length === 0;
  return others.length > 0 || mode.replace || lacksColumns ? undefined : mode;
};

export const statesMode = ({ append, replace, key, replaceBy }: LoadRequest): boolean =>
  Boolean(append || replace || key || replaceBy);

/**
 * Completes a request with what its table remembers.
 * @throws ExpectedError if an option does not apply to the resulting mode
 */
export const withMemory = (given: LoadRequest, memory: Memory): LoadRequest => {
  const inherited = statesMode(given) ? undefined : usualMode(memory);
  const request = {
    ...given,
    ...(inherited && { ...inherited, isModeInherited: true }),
    changedFiles: given.changedFiles ?? memory.changedFiles,
  };

  if (request.precedence !== undefined && !request.key) {
    throw new ExpectedError('--precedence needs --key');
  }
  return request;
};

/** @throws ExpectedError unless the request has a mode, of its own or from its table */
export const requireMode = (request: LoadRequest, { modes }: Memory): void => {
  if (request.isModeInherited || statesMode(request)) {
    return;
  }

  const used = modes.map((mode) => modeFlags(mode).join(' '));
  const choices = new Set([...used, '--append']);
  throw new ExpectedError(
    `${request.table} was loaded with ${used.join(' and with ')}, so nothing was loaded. Say what happens to its rows: pass ${[...choices].join(' or ')}`,
    1,
  );
};

/** What the table remembers once the load has committed. */
export const memoryAfter = (
  memory: Memory,
  { replace, key, replaceBy, changedFiles }: LoadRequest,
): Memory => {
  const mode = { replace, key, replaceBy };
  const isAnswer = usualMode(memory) === undefined;
  return { modes: isAnswer ? [mode] : distinct([...memory.modes, mode]), changedFiles };
};

/** Follows the renaming of a table's columns. */
export const withRenamedColumns = (memory: Memory, renamed: ReadonlyMap<string, string>): Memory => {
  const newNames = new Map([...renamed].map(([from, to]) => [titleKey(from), to]));
  const follow = (names: readonly string[] | undefined): string[] | undefined =>
    names?.map((name) => newNames.get(titleKey(name)) ?? name);

  const modes = memory.modes.map((mode) => ({
    ...mode,
    key: follow(mode.key),
    replaceBy: follow(mode.replaceBy),
  }));
  return { ...memory, modes };
};
