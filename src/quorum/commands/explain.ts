import { type Command, Option } from 'commander';
import { z } from 'zod';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { explainInParts, type Language, languages } from '../explain/explain.ts';
import { decideNewCase, stamped } from '../new-case.ts';
import { readInput, readSource } from './source.ts';

type Options = { language: Language; names?: string; json?: boolean };

/** Adds `quorum explain`: decides one case and says in words what was decided and why. */
export const addExplainCommand = (quorum: Command, context: CliContext): void => {
  effect(quorum.command('explain'), 'reads', { needsSettings: 'none' })
    .description('decide one case and explain the decision in Portuguese or English')
    .argument('[file]', 'JSON file of the case (default: standard input)')
    .addOption(
      new Option('--language <language>', 'language of the text').choices(languages).default('pt-BR'),
    )
    .option('--names <file>', 'JSON file that maps person ids to display names')
    .option('--json', 'print the text, its presentation and the decision as one JSON object')
    .addHelpText('after', HELP)
    .action(async (file: string | undefined, { language, names, json }: Options) => {
      const input = await readInput(context, file);
      const output = decideNewCase(input);
      const { text, presentation } = explainInParts(stamped(input), output, {
        language,
        ...(names === undefined ? {} : { names: await readNames(context, names) }),
      });
      await write(
        context.stdout,
        json ? `${canonicalJson({ language, text, presentation, decision: output })}\n` : text,
      );
    });
};

const HELP = `
The explanation uses only facts from the case and its decision.

Exit codes: 0 for any verdict, 2 the case is invalid or unreadable.

Examples:
  lastro quorum explain case.json
  lastro quorum explain --language en --names names.json < case.json`;

const readNames = async (context: CliContext, file: string): Promise<Record<string, string>> => {
  const text = await readSource(context, file);
  try {
    return z.record(z.string(), z.string()).parse(JSON.parse(text));
  } catch {
    throw new ExpectedError(`${file}: expected a JSON object that maps ids to names`);
  }
};
