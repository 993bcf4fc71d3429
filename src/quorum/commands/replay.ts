import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { CliContext } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { integerOption } from '../../platform/cli/numbers.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { english } from '../explain/wording-en.ts';
import { newReplaySummary, parseChange, type ReplayResult, type ReplaySummary } from '../replay/replay.ts';
import { replay } from '../replay/replay-batches.ts';
import { openLines, readLines, readSource, refuseInput } from './source.ts';

type Options = { rules: string; changedOnly?: boolean; threads: number; json?: boolean };

const maxThreads = 64;

/** Adds `quorum replay`, which decides stored inputs again under changed rules. */
export const addReplayCommand = (quorum: Command, context: CliContext): void => {
  effect(quorum.command('replay'), 'reads', { needsSettings: 'none' })
    .description('replay stored inputs under changed rules and show who gains or loses the power to sign')
    .argument('[inputs]', 'NDJSON file of stored inputs (default: standard input)')
    .requiredOption('--rules <file>', 'JSON file with the new "rules" and, optionally, "groups"')
    .option('--changed-only', 'omit cases whose signers do not change')
    .option(
      '--threads <count>',
      'number of worker threads',
      integerOption(1, maxThreads),
      Math.min(availableParallelism(), maxThreads),
    )
    .option('--json', 'print one JSON line per case, then {"summary":…}')
    .addHelpText('after', HELP)
    .action(async (file: string | undefined, options: Options) => {
      const parsed = parseChange(await readSource(context, options.rules));
      if (!parsed.ok) return refuseInput(parsed.violations, options.rules);
      const { summary, count } = newReplaySummary();
      const results = replay(inputsOf(context, file), parsed.change, {
        threads: options.threads,
        signal: context.signal,
      });
      const out = openLines(context);
      for await (const result of results) {
        count(result);
        if (options.changedOnly && 'effect' in result && result.effect === 'same') continue;
        await out.add(options.json ? canonicalJson(result) : lineOf(result));
      }
      await out.add(options.json ? canonicalJson({ summary }) : summaryOf(summary));
      await out.flush();
      if (summary.errors > 0) context.setExitCode(1);
    });
};

const HELP = `
The rules in --rules replace all rules of each stored input. If the file has "groups", they replace the groups
too. Acts, people, reservations, operators and timestamps are unchanged. People who appear in the new rules or
groups but not in a case count as uncertain, because they were never checked. A case that lacks a group used
by the new rules is listed as an error. For version 3 rules, set "version": 3 in the file.

If the possible signers change, the gained and lost combinations are listed with the act, even if the verdict is
the same.

Exit codes: 0 all cases were decided, 1 some cases failed, 2 a file is invalid or unreadable.

Examples:
  lastro quorum replay inputs.ndjson --rules new.json --changed-only
  lastro quorum replay --rules new.json --json < inputs.ndjson > effects.ndjson`;

async function* inputsOf(context: CliContext, file: string | undefined): AsyncGenerator<string> {
  for await (const { text } of readLines(context, file)) yield text;
}

const lineOf = (result: ReplayResult): string => {
  const context = result.context === undefined ? '' : `  ${canonicalJson(result.context)}`;
  if ('error' in result) {
    const [first, ...more] = result.error.violations;
    const others = more.length > 0 ? ` (and ${more.length} more)` : '';
    return `${result.index}  ERROR  ${first?.pointer}: ${first?.message}${others}${context}`;
  }
  const label = LABELS[result.effect];
  const reasons = result.reasons.length > 0 ? ` (${result.reasons.join(', ')})` : '';
  return `${result.index}  ${label}  ${result.before} → ${result.after}${reasons}${context}${peopleOf(result)}`;
};

const LABELS = { gained: 'GAINED', lost: 'LOST', other: 'CHANGED', combinations: 'PEOPLE', same: 'same' };

/**
 * Maximum number of signer combinations printed in one line of text. The JSON output has all that were
 * compared.
 */
const MAX_SHOWN = 5;

const peopleOf = ({ combinations }: Extract<ReplayResult, { effect: string }>): string => {
  if (!combinations) return '';
  const { act, gained, lost, isWhole } = combinations;
  const amount = act.amountCents === null ? 'no amount' : english.money(act.amountCents);
  const show = (label: string, sets: readonly string[][]): string[] => {
    if (sets.length === 0) return [];
    const more = sets.length > MAX_SHOWN ? ` and ${sets.length - MAX_SHOWN} more` : '';
    const named = sets.slice(0, MAX_SHOWN).map((set) => set.join(' + '));
    return [`\n    ${label}: ${named.join(' | ')}${more}`];
  };
  return [
    ...show('can sign now', gained),
    ...show('can no longer sign', lost),
    `\n    act: ${act.power}, ${amount}, ${act.channel}${isWhole ? '' : ' (not all combinations were compared)'}`,
  ].join('');
};

const summaryOf = ({ cases, gained, lost, combinations, errors, transitions }: ReplaySummary): string =>
  [
    `${plainCount(cases, 'case')}: ${gained} gain quorum, ${lost} lose it, ${combinations} keep it with different signers, ${errors} could not be decided`,
    ...Object.entries(transitions)
      .sort(([, a], [, b]) => b - a)
      .map(([transition, count]) => `  ${transition}: ${count}`),
  ].join('\n');
