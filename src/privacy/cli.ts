import { openConfiguredLake } from '../lake/lake.ts';
import { type CliContext, type RegisterCommands, withOpened, writeOutput } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import { localUser } from '../platform/cli/local-user.ts';
import { ExpectedError } from '../platform/errors.ts';
import { shellWord } from '../shared/shell-word.ts';
import { isCpf } from '../shared/wording/check-digits.ts';
import { plainDocument } from '../shared/written/document.ts';
import { erasePerson } from './erase.ts';
import { erasureText } from './erasure-text.ts';

type EraseOptions = {
  client?: string;
  reference?: string;
  block?: boolean;
  notTheirs?: string[];
  dryRun?: boolean;
  json?: boolean;
};

/**
 * `lastro erase`: erases one person's data wherever the catalogue of personal data allows it, and lists the
 * data that remains.
 */
export const register: RegisterCommands = (program, context) => {
  effect(program.command('erase'), 'writes')
    .description(
      'erase a person from the desk, mandates, the archive, reports and the lake (LGPD, art. 18, VI)',
    )
    .argument('<cpf>', 'CPF of the person')
    .option(
      '--reference <number>',
      'reference of the request in your register of data subject requests; required unless --dry-run',
    )
    .option('--client <id>', "the person's client id in the archive (default: the CPF)")
    .option(
      '--block',
      'also keep out the rows with a new key, and those of tables that never had the person, until `lastro suppression --unblock`',
    )
    .option(
      '--not-theirs <table>',
      "record that the rows listed for a table, with the person's e-mail address or code, are somebody else's; repeatable",
      (table: string, earlier: string[] = []) => [...earlier, table],
    )
    .option('--dry-run', 'show what would be erased and what must be retained, without changing anything')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro erase 52998224725 --dry-run
  lastro erase 52998224725 --client cli_01K… --reference LGPD-118
Exit codes: 0 nothing is left to do, 1 something is listed under "to do", 2 invalid usage.`,
    )
    .action((cpf: string, options: EraseOptions) => erase(context, plainDocument(cpf), options));
};

const erase = async (context: CliContext, cpf: string, options: EraseOptions): Promise<void> => {
  const { client = cpf, reference = '', dryRun = false, block, notTheirs, json } = options;
  if (options.reference === undefined && !dryRun)
    throw new ExpectedError("required option '--reference <number>' not specified");
  if (!isCpf(cpf)) throw new ExpectedError('expected a CPF: eleven digits with valid check digits');

  const opening = openConfiguredLake({ config: context.config(), pool: await context.postgres() });
  const erased = await withOpened(opening, ({ lake }) =>
    erasePerson(context, lake, { cpf, client, reference, by: localUser(), dryRun, block, notTheirs }),
  );
  const receipt = dryRun ? '' : `\nreceipt: lastro report erasure ${shellWord(reference)} --out recibo.pdf`;
  const blocked =
    block && !dryRun
      ? `\nblocked: new lake rows of the person stay out of the tables that declare erase, until \`lastro suppression ${shellWord(reference)} --unblock\``
      : '';
  await writeOutput(context, json, erased, `${erasureText(erased)}${blocked}${receipt}`);

  if (erased.needsAction) context.setExitCode(1);
};
