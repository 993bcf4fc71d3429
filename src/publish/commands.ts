import { openConfiguredLake, openEngine } from '../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { printableTable } from '../platform/cli/table.ts';
import { concludeRun, type RunFlags } from '../platform/jobs/conclude-run.ts';
import { listRuns, runOrigin } from '../platform/jobs/runs.ts';
import { publishOrWarn } from '../platform/journal/watch.ts';
import { counted } from '../shared/wording/counted.ts';
import { behindCauses, describeBehind, publicationsBehind } from '../transforms/transforms.ts';
import { beginRemoval, definePublication } from './define.ts';
import { publishRun } from './jobs.ts';
import { listPublications } from './publications.ts';
import { type RefreshDeps, type Refreshed, refreshPublication } from './refresh.ts';

type Json = { json?: boolean };

export type SetOptions = Json & { to: string; area: string; personal?: string; every: number };

const withDeps = async <Result>(
  context: CliContext,
  work: (deps: RefreshDeps) => Promise<Result>,
): Promise<Result> => {
  // Only DuckDB applies masks and row filters itself.
  const config = { ...context.config(), SQL_ENGINE: 'duckdb' } as const;
  const db = await context.postgres();

  return withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
    withOpened(openEngine({ lake: async () => lake, config }), (engine) =>
      work({ db, lake, config, engine, signal: context.signal }),
    ),
  );
};

const refreshedText = ({ name, address, tables, notices }: Refreshed): string =>
  [
    tables.length > 0 ? `Published ${name} to ${address}` : `Removed ${name} from ${address}`,
    ...tables.map(({ table, rows, outcome }) => `  ${table}: ${counted(rows, 'row')}, ${outcome}`),
    ...notices,
  ].join('\n');

export const setCommand = (
  context: CliContext,
  name: string,
  tables: readonly string[],
  { to, area, personal, every, json }: SetOptions,
): Promise<void> =>
  withDeps(context, async (deps) => {
    const definition = {
      name,
      connection: to,
      area,
      tables: [...new Set(tables)],
      personal: personal?.split(',').map((column) => column.trim()) ?? [],
      everyMinutes: every,
    };
    await definePublication(deps, definition, runOrigin(context.env).startedBy);
    await publishOrWarn(context);

    const refreshed = await refreshPublication(deps, name);
    await writeOutput(context, json, refreshed, refreshedText(refreshed));
  });

export const refreshCommand = (context: CliContext, name: string, flags: RunFlags): Promise<void> =>
  concludeRun(context, { flags, blank: { fields: { name } } }, async () => {
    const refreshed = await withDeps(context, (deps) => refreshPublication(deps, name));
    return { result: { runId: refreshed.runId, fields: refreshed }, text: refreshedText(refreshed) };
  });

export const removeCommand = async (
  context: CliContext,
  name: string,
  { forget = false, json }: Json & { forget?: boolean },
): Promise<void> => {
  const by = runOrigin(context.env).startedBy;
  await beginRemoval(await context.postgres(), name, { by, at: new Date(), forget });
  await publishOrWarn(context);

  const refreshed = forget ? undefined : await withDeps(context, (deps) => refreshPublication(deps, name));
  const text = refreshed
    ? refreshedText(refreshed)
    : `Forgot ${name}. No erasure reaches its copy now: if that still exists, drop it yourself.`;
  await writeOutput(context, json, { name, notices: refreshed?.notices ?? [] }, text);
};

export const listCommand = async (context: CliContext, { json }: Json): Promise<void> => {
  const db = await context.postgres();
  const behind = await publicationsBehind(db);
  const publications = [];
  for (const { id: _, copy, tables, ...publication } of await listPublications(db)) {
    const [last] = await listRuns(db, { kinds: [publishRun.name], subject: publication.name, limit: 1 });
    publications.push({
      ...publication,
      tables: tables.map((source) => {
        const copied = copy?.tables.find((table) => table.source === source);
        return { source, rows: copied?.rows ?? null, withheld: copied?.withheld ?? null };
      }),
      refreshedAt: copy?.refreshedAt ?? null,
      error: last?.error ?? null,
      behind: behind.get(publication.name) ?? [],
    });
  }

  const rows = publications.map(
    ({ name, connection, area, tables, refreshedAt, pendingErasures, error }) => ({
      name,
      to: connection,
      area,
      tables:
        tables.map(({ source, withheld }) => (withheld ? `${source} (withheld)` : source)).join(', ') ||
        '(being removed)',
      'refreshed (UTC)': refreshedAt?.toISOString().slice(0, 16).replace('T', ' ') ?? '-',
      'pending erasures': String(pendingErasures),
      'last error': error ?? '-',
    }),
  );
  const causes = await behindCauses(db);
  const notes = [...behind].map(([name, sources]) => `${name} is ${describeBehind(sources, causes)}`);
  const text = rows.length > 0 ? [printableTable(rows), ...notes].join('\n') : 'No publications.';
  await writeOutput(context, json, publications, text);
};
