import {
  commit,
  createBranch,
  dropBranch,
  dropExpiredBranches,
  findTable,
  loadTable,
  type SchemaChange,
  scan,
  type Table,
  writeDataFiles,
} from '../../lake/lake.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { newId } from '../../shared/ids.ts';
import { hourMs } from '../definition/windows.ts';
import type { PipelineDeps } from '../types.ts';
import { exposeAs } from './workspace.ts';

/**
 * Max age of a scratch branch, longer than any pipeline plan (dry run) takes. An older branch was left by a
 * killed plan, and is dropped by the table's next plan or by any engine's snapshot expiry.
 */
export const scratchMaxAgeMs = 6 * hourMs;

/** The content that a table would have after the run that a plan (dry run) previews. */
export type Proposed = {
  readonly name: string;
  /** The rows that the table would have after the run, as a SELECT in the DuckDB session. */
  readonly select: string;
  /** Returns the schema changes that the table would need. @throws the error with which a run would fail */
  readonly schema: (table: Table) => readonly SchemaChange[];
};

export type Scratch = {
  /**
   * Writes the rows to a scratch branch of the table, and returns the old and new states as relations. If the
   * table does not exist yet, `before` is undefined and the rows stay in the session. Later views see the new
   * rows.
   */
  readonly put: (proposed: Proposed) => Promise<{ before: string | undefined; after: string }>;
  /**
   * Creates DuckDB views of the tables, showing the dry run's proposed rows for those that have any. Returns
   * false if a table does not exist.
   */
  readonly view: (names: readonly string[]) => Promise<boolean>;
  /** Drops the scratch branches. */
  readonly close: () => Promise<void>;
};

/**
 * Opens the Iceberg scratch branches of one plan (dry run). A changed model's rows are committed to these
 * branches exactly as a run would commit them, and any engine can read them there. The main branches are not
 * changed.
 */
export const openScratch = (deps: PipelineDeps, session: DuckSession): Scratch => {
  const { lake, failpoint } = deps;
  const branch = newId('scratch', deps.clock());
  const views = new Set<string>();
  const branched: string[] = [];
  const held = new DisposableStack();

  const relationOf = async (table: Table, ref?: string): Promise<string> => {
    const rows = await scan({ ...deps, session }, table, { ref });
    held.use(rows);
    return rows.relation;
  };
  const show = async (name: string, select: string): Promise<void> => {
    await exposeAs(session, name, select);
    views.add(name);
  };

  const put: Scratch['put'] = async ({ name, select, schema }) => {
    const table = await findTable(lake, name);
    if (!table) {
      // Copy the rows, because the tables that `select` reads may be dropped before the rows are used.
      const copy = quoteName(`proposed ${name}`);
      await session.connection.run(`CREATE OR REPLACE TEMP TABLE ${copy} AS ${select}`);
      await show(name, `SELECT * FROM ${copy}`);
      return { before: undefined, after: copy };
    }
    const changes = schema(table);
    await dropExpiredBranches(lake, name);
    branched.push(name);
    const basis = await createBranch(lake, name, branch, { maxAgeMs: scratchMaxAgeMs, schema: changes });
    await failpoint?.('after-branch');
    const add = await writeDataFiles({ lake, session }, basis, `(${select})`);
    await commit(deps, { fence: 'none', id: branch, branch }, [{ table: basis, replace: 'all', with: add }]);
    await failpoint?.('after-scratch');
    const after = await relationOf(await loadTable(lake, name), branch);
    await show(name, `SELECT * FROM ${after}`);
    return { before: await relationOf(table), after };
  };

  return {
    put,
    view: async (names) => {
      for (const name of names) {
        if (views.has(name)) continue;
        const table = await findTable(lake, name);
        if (!table) return false;
        await show(name, `SELECT * FROM ${await relationOf(table)}`);
      }
      return true;
    },
    close: async () => {
      held.dispose();
      await failpoint?.('before-drop');
      for (const name of branched) {
        // A failed drop must not fail the plan or hide its error. The branch expires by age instead.
        await dropBranch(lake, name, branch).catch((error: unknown) => {
          deps.notice?.(`${name}: could not drop branch ${branch}; it expires after 6 h: ${String(error)}`);
        });
      }
    },
  };
};
