import { isUtf8 } from 'node:buffer';
import { buffer } from 'node:stream/consumers';
import type { Command } from 'commander';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { alwaysJsonOption } from '../../platform/cli/json-option.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { linesOf } from '../../shared/lines.ts';
import type { Violation } from '../contract.ts';
import { decideNewCase, parseCase } from '../new-case.ts';
import { openLines, openSource, refuseUnreadable } from './source.ts';

/** Adds `quorum decide`: one case in and one decision out, or with --ndjson a stream of them. */
export const addDecideCommand = (quorum: Command, context: CliContext): void => {
  effect(quorum.command('decide'), 'reads', { needsSettings: 'none' })
    .description('decide one case, or one case per line with --ndjson')
    .argument('[file]', 'JSON file of the case (default: standard input)')
    .option('--ndjson', 'read one case per line and print one decision per line, in order')
    .option(...alwaysJsonOption)
    .addHelpText('after', HELP)
    .action(async (file: string | undefined, options: { ndjson?: boolean }) => {
      if (options.ndjson) await decideLines(context, file);
      else if (!(await decideOne(context, file))) context.setExitCode(2);
    });
};

const HELP = `
Prints the decision as canonical JSON (RFC 8785). For an invalid case it prints
{"error":{"violations":[{"pointer","message"}]}} instead. With --ndjson, output line n belongs to input
line n, and a blank line counts as an invalid case.

Exit codes: 0 decided, 2 the case is invalid or unreadable. With --ndjson, invalid cases do not change the exit
code; their number is printed to standard error.

Examples:
  lastro quorum decide case.json
  lastro quorum decide --ndjson < cases.ndjson > decisions.ndjson`;

const decideOne = async (context: CliContext, file: string | undefined): Promise<boolean> => {
  const bytes = await buffer(openSource(context, file)).catch((error) => refuseUnreadable(error, file));
  const answer = decideCase(bytes);
  await write(context.stdout, `${answer.text}\n`);
  return answer.decided;
};

const decideLines = async (context: CliContext, file: string | undefined): Promise<void> => {
  let refused = 0;
  const out = openLines(context);
  try {
    for await (const line of linesOf(openSource(context, file))) {
      if (context.signal.aborted) break;
      const answer = decideCase(line);
      if (!answer.decided) refused += 1;
      await out.add(answer.text);
    }
  } catch (error) {
    refuseUnreadable(error, file);
  }
  await out.flush();
  if (refused > 0)
    await write(context.stderr, `lastro: ${refused} invalid; see the violations in the output\n`);
};

/** The canonical JSON of a case's decision, or of its violations. */
export const decideCase = (bytes: Uint8Array): { text: string; decided: boolean } => {
  // Rejects invalid UTF-8, because replacing bad bytes, as decoders do by default, would give two different
  // inputs the same hash.
  if (!isUtf8(bytes)) return refusal([{ pointer: '', message: 'expected UTF-8, found other bytes' }]);
  const parsed = parseCase(Buffer.from(bytes).toString());
  if (!parsed.ok) return refusal(parsed.violations);
  return { text: canonicalJson(decideNewCase(parsed.input)), decided: true };
};

const refusal = (violations: Violation[]): { text: string; decided: boolean } => ({
  text: canonicalJson({ error: { violations } }),
  decided: false,
});
