import { type CliContext, write } from '../../platform/cli/context.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Draft } from '../drafts/draft.ts';
import { guardForTerminal } from '../policies/personal-reads.ts';
import { configuredPolicies } from '../policies/policies.ts';
import { QueryError } from '../query/engine.ts';
import type { Guard } from '../query/guard.ts';
import { writers } from './sql-output.ts';

type DraftQuery = {
  readonly sql: string;
  readonly json: boolean | undefined;
  /** The tables that the draft could not compute, each with the reason. Their stored rows must not pass for planned ones. */
  readonly unplanned: ReadonlyMap<string, string>;
};

const maxPrintedRows = 1_000;

/** Prints a query over a draft's tables. Reads of personal columns are audited, as in `lastro sql`. */
export const printDraftQuery = async (
  context: CliContext,
  { lake, files, pool, session }: Draft,
  { sql, json, unplanned }: DraftQuery,
): Promise<void> => {
  const audit = guardForTerminal(await configuredPolicies(context.config()), {
    db: pool,
    clock: () => new Date(),
  });
  const guard: Guard = (read) => {
    const reason = unplanned.get(read.table);
    if (reason !== undefined) throw new QueryError(`${read.table} has no planned rows: ${reason}`);
    return audit(read);
  };

  const { openDuckDbEngine } = await import('../engines/duckdb.ts');
  const limits = { ...lake.limits, temporaryParent: session.folder };
  const engine = openDuckDbEngine({ open: async () => ({ lake, cache: files }), limits });
  try {
    const batches = engine.query(sql, {
      guard,
      timeZone: lake.zone?.name,
      signal: context.signal,
      maxRows: json ? undefined : maxPrintedRows,
    });
    const { rows, truncated } = await writers[json ? 'json' : 'table'](batches, (text) =>
      write(context.stdout, text),
    );
    if (!json)
      await write(context.stderr, `(${plainCount(rows, 'row')}${truncated ? '; use --json for all' : ''})\n`);
  } finally {
    await engine.close();
  }
};
