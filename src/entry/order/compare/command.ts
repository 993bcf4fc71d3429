import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { extname } from 'node:path';
import type { Command } from 'commander';
import type { Client } from '../../../client/client.ts';
import { type CliContext, writeOutput } from '../../../platform/cli/context.ts';
import { effect } from '../../../platform/cli/effects.ts';
import { positiveOption } from '../../../platform/cli/numbers.ts';
import { openProgressLine } from '../../../platform/cli/progress-line.ts';
import { printable } from '../../../platform/cli/table.ts';
import { ExpectedError } from '../../../platform/errors.ts';
import { produceOutputFile } from '../../../platform/io/output-file.ts';
import { chunksOf } from '../../../platform/io/source.ts';
import { asUtf8 } from '../../../platform/io/text-file.ts';
import { messageOf } from '../../../shared/errors.ts';
import { type ConnectOptions, withApi } from '../connect.ts';
import { compareLines, openSimulator } from './compare-file.ts';
import type { Comparison, Simulate } from './compare-line.ts';
import { addToSummary, countsText, emptySummary, summaryText } from './summary.ts';

type Options = ConnectOptions & {
  rate: number;
  area?: string;
  out?: string;
  force?: boolean;
  json?: boolean;
};

const columns = [
  'line',
  'id',
  'outcome',
  'oldVerdict',
  'verdict',
  'reason',
  'onlyLastro',
  'onlyOld',
  'detail',
] as const;

async function* formatRows<Row>(
  rows: AsyncIterable<Comparison>,
  format: (row: Comparison) => Row,
): AsyncGenerator<Row> {
  for await (const row of rows) {
    yield format(row);
  }
}

const writeRows = (path: string, rows: AsyncIterable<Comparison>): Promise<void> =>
  produceOutputFile(path, async (temporary) => {
    const format = extname(path).slice(1).toLowerCase();
    if (format !== 'csv' && format !== 'xlsx') {
      return writeFile(
        temporary,
        formatRows(rows, (row) => `${JSON.stringify(row)}\n`),
      );
    }

    const { textTableFile } = await import('../../../platform/io/writers/text-table.ts');
    const cells = formatRows(rows, (row) => columns.map((name) => [row[name]].flat().join(' ')));
    await writeFile(temporary, await textTableFile(format, columns, cells));
  });

const compare = async (context: CliContext, api: Client, file: string, options: Options): Promise<void> => {
  const { rate, area, out, force, json } = options;
  if (out && !force && existsSync(out)) {
    throw new ExpectedError(`${out} already exists; pass --force to replace it`);
  }

  const send = openSimulator(api, rate, context.signal);
  const simulate: Simulate = (request) => send({ ...request, areaId: request.areaId ?? area });
  const text = asUtf8(file === '-' ? context.stdin : chunksOf({ name: file, path: file }), file);
  const progress = openProgressLine(context.stderr);
  progress.print(
    "The comparison uses today's facts, so powers or limits that have changed since the old verdict can cause a difference.",
  );

  // If the token expires or the API stops, the results so far are kept.
  const summary = emptySummary();
  let isComplete = false;
  async function* counted(): AsyncGenerator<Comparison> {
    let lastLine = 0;
    try {
      for await (const row of compareLines(simulate, text)) {
        lastLine = row.line;
        addToSummary(summary, row);
        if (row.outcome === 'invalid') {
          progress.print(printable(`line ${row.line}: ${row.detail}`));
        }
        progress.show(() => countsText(summary));
        yield row;
      }
      isComplete = true;
    } catch (error) {
      if (lastLine === 0) {
        throw error;
      }
      progress.print(printable(`Stopped after line ${lastLine}: ${messageOf(error)}`));
    }
  }

  if (out) {
    await writeRows(out, counted());
  } else {
    for await (const _ of counted());
  }
  progress.end();
  if (summary.total === 0) {
    throw new ExpectedError(`${file} has no requests`);
  }

  await writeOutput(context, json, { ...summary, isComplete }, summaryText(summary));
  if (!isComplete || summary.equal < summary.total) {
    context.setExitCode(1);
  }
};

export const addCompare = (parent: Command, context: CliContext): Command =>
  effect(parent.command('compare'), 'reads')
    .description(
      "simulate another system's requests and compare the verdicts; exit code 1 unless all are equal",
    )
    .argument(
      '<file>',
      'JSON lines with request, verdict and optionally enabled and id, or - for standard input',
    )
    .option('--rate <n>', 'maximum requests a second', positiveOption, 5)
    .option('--out <file>', 'write a row for each request: .csv, .xlsx, or else JSON lines')
    .option('--force', 'replace that file')
    .addHelpText(
      'after',
      `
Each line has the body of POST /v1/orders, the old verdict (quorum or no_quorum), and the CPFs that it enabled:
  {"request": {"areaId": "CRD01", …}, "verdict": "quorum", "enabled": ["90000000094"]}

Examples:
  lastro order compare verdicts.jsonl --out comparison.csv`,
    )
    .action((file: string, options: Options) =>
      withApi(context, options, ({ api }) => compare(context, api, file, options)),
    );
