import { spawn } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { expectedError } from '../../platform/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { Lake } from '../iceberg/table.ts';
import { listTables, loadTable } from '../iceberg/tables.ts';
import type { LakeEngine, QueryOptions } from '../query/engine.ts';
import { type TextFormat, writers } from './sql-output.ts';

const help = `A query ends with a semicolon and can span several lines. Ctrl-C cancels it; Ctrl-D exits.
  .tables             list the lake's tables
  .schema TABLE       show a table's columns
  .format table|json|csv
  .timer on|off       show query times
  .quit
`;

const keywords =
  'SELECT FROM WHERE GROUP BY ORDER LIMIT JOIN LEFT ON USING HAVING WITH AS AND OR NOT IN IS NULL LIKE BETWEEN CASE WHEN THEN ELSE END DISTINCT UNION ALL DESC count sum avg min max DESCRIBE SUMMARIZE'.split(
    ' ',
  );

const historyLines = 1_000;

export type ShellDeps = {
  readonly engine: LakeEngine;
  readonly lake: () => Promise<Lake>;
  readonly format: TextFormat | 'parquet';
  readonly limits: QueryOptions;
};

/** Loads table and column names for completion. Called at shell startup, so that Tab never blocks. */
const loadNames = async (lake: ShellDeps['lake']): Promise<string[]> => {
  const opened = await lake();
  const tables = await listTables(opened);
  const columns = await Promise.all(
    tables.slice(0, 200).map(async (table) => {
      const { metadata } = await loadTable(opened, formatTableName(table));
      return currentSchema(metadata).fields.map(({ name }) => name);
    }),
  );
  return [...new Set([...tables.map(formatTableName), ...columns.flat()])];
};

/** Completes the word before the cursor. */
export const complete = (line: string, names: readonly string[]): [string[], string] => {
  const word = /[\w.]*$/.exec(line)?.[0] ?? '';
  if (word === '') return [[], word];
  const begins = (name: string): boolean => name.toLowerCase().startsWith(word.toLowerCase());
  return [names.filter(begins), word];
};

/**
 * Runs the interactive `lastro sql` shell. CPFs, e-mail addresses and phone numbers are masked in the saved
 * history.
 */
export const runShell = async (context: CliContext, deps: ShellDeps): Promise<void> => {
  const { stdin, stdout, stderr } = context;
  const historyFile = join(context.config().LASTRO_HOME, 'sql-history');
  const kept = await readFile(historyFile, 'utf8').catch(() => '');
  let names = keywords;
  loadNames(deps.lake).then(
    (found) => {
      names = [...found, ...keywords];
    },
    () => {},
  );
  const lines = createInterface({
    input: stdin,
    output: stdout,
    historySize: historyLines,
    terminal: true,
    history: kept.split('\n').filter(Boolean).reverse(),
    completer: (line: string) => complete(line, names),
  });
  const state = { format: deps.format === 'parquet' ? ('table' as const) : deps.format, timer: true };
  let running: AbortController | undefined;
  let typed = '';
  lines.on('SIGINT', () => {
    if (running) running.abort();
    else {
      typed = '';
      stdout.write('\n');
      lines.prompt();
    }
  });
  await write(stderr, 'SQL over the lake. Type .help for help.\n');
  const runQuery = async (sql: string): Promise<void> => {
    running = new AbortController();
    const begun = performance.now();
    try {
      const signal = running.signal;
      const batches = deps.engine.query(sql, { ...deps.limits, signal, maxRows: 10_000 });
      let text = '';
      const { rows, truncated } = await writers[state.format](batches, async (part) => {
        text += part;
      });
      await page(context, text);
      const took = state.timer ? `, ${((performance.now() - begun) / 1_000).toFixed(3)} s` : '';
      await write(stderr, `(${plainCount(rows, 'row')}${truncated ? ', truncated' : ''}${took})\n`);
    } catch (error) {
      const stopped = running.signal.aborted;
      await write(stderr, `${stopped ? 'cancelled' : (expectedError(error)?.message ?? String(error))}\n`);
    } finally {
      running = undefined;
    }
  };
  const dot = async (line: string): Promise<boolean> => {
    const [command, value = ''] = line.replace(/;$/, '').split(/\s+/);
    if (command === '.quit' || command === '.exit') return false;
    if (command === '.tables') {
      const tables = await listTables(await deps.lake());
      await write(stdout, tables.map((table) => `${formatTableName(table)}\n`).join('') || 'no tables\n');
    } else if (command === '.schema' && value !== '') await runQuery(`DESCRIBE ${value}`);
    else if (command === '.format' && Object.hasOwn(writers, value)) state.format = value as TextFormat;
    else if (command === '.timer') state.timer = value !== 'off';
    else await write(stderr, help);
    return true;
  };
  lines.setPrompt('lastro> ');
  lines.prompt();
  for await (const line of lines) {
    if (typed === '' && line.startsWith('.')) {
      if (!(await dot(line.trim()))) break;
    } else {
      typed = `${typed}${line}\n`;
      if (/;\s*$/.test(line)) {
        const sql = typed;
        typed = '';
        await runQuery(sql);
      }
    }
    lines.setPrompt(typed.trim() === '' ? 'lastro> ' : '   ...> ');
    lines.prompt();
  }
  const history = (lines as unknown as { history: string[] }).history.toReversed().map(maskText).join('\n');
  lines.close();
  await writeFile(historyFile, `${history}\n`, { mode: 0o600 }).catch(() => {});
};

/** Prints the text, through the pager if it is longer than the screen. */
const page = async ({ stdout, env }: CliContext, text: string): Promise<void> => {
  const height = 'rows' in stdout && typeof stdout.rows === 'number' ? stdout.rows : Number.POSITIVE_INFINITY;
  if (text.split('\n').length < height) return write(stdout, text);
  const [program = 'less', ...args] = (env['PAGER'] || 'less -SRFX').split(' ');
  const shown = await new Promise<boolean>((resolve) => {
    const pager = spawn(program, args, { stdio: ['pipe', 'inherit', 'inherit'] });
    pager.once('error', () => resolve(false));
    pager.once('close', () => resolve(true));
    // Ignore EPIPE: the user may quit the pager before the end.
    pager.stdin.on('error', () => {});
    pager.stdin.end(text);
  });
  if (!shown) await write(stdout, text);
};
