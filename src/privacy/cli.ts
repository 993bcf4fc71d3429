import { hasRemainingData, hasUnreadTable } from '../archive/archive.ts';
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
  requireRetention?: boolean;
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
      'for a source that keeps sending the person, such as a daily extract: also keep their new rows out of the lake, until `lastro suppression --unblock`',
    )
    .option(
      '--require-retention',
      'stop before changing anything if the person has archived orders in an area without a retention period',
    )
    .option('--dry-run', 'show what would be erased and what must be retained, without changing anything')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro erase 52998224725 --dry-run
  lastro erase 52998224725 --client cli_01K… --reference LGPD-118
Exit codes: 0 only copies that expire by themselves remain, 1 other data remains (both are listed), 2 invalid usage, or stopped by --require-retention.
Data that must be kept also gives 1. In --json, needsAction says whether anything is left to do.`,
    )
    .action((cpf: string, options: EraseOptions) => erase(context, plainDocument(cpf), options));
};

const erase = async (context: CliContext, cpf: string, options: EraseOptions): Promise<void> => {
  const { client = cpf, reference = '', dryRun = false, block, requireRetention, json } = options;
  if (options.reference === undefined && !dryRun)
    throw new ExpectedError("required option '--reference <number>' not specified");
  if (!isCpf(cpf)) throw new ExpectedError('expected a CPF: eleven digits with valid check digits');

  const opening = openConfiguredLake({ config: context.config(), pool: await context.postgres() });
  const erased = await withOpened(opening, ({ lake }) =>
    erasePerson(context, lake, { cpf, client, reference, by: localUser(), dryRun, block, requireRetention }),
  );
  const unread = (await hasUnreadTable(await context.postgres(), context.config()))
    ? '\nmay remain in DynamoDB: unarchived orders, which were not searched; ask the order service, or erase again with their LASTRO_ORDERS_TABLE and REPORT_CURRENT_ORDERS=dynamodb'
    : '';
  const receipt = dryRun ? '' : `\nreceipt: lastro report erasure ${shellWord(reference)} --out recibo.pdf`;
  const blocked =
    block && !dryRun
      ? `\nblocked: new lake rows of the person stay out of the tables that declare erase, until \`lastro suppression ${shellWord(reference)} --unblock\``
      : '';
  await writeOutput(context, json, erased, `${erasureText(erased)}${unread}${blocked}${receipt}`);

  const { desk, mandates, remaining, holds, archive } = erased;
  const kept = [desk.kept, mandates.kept, mandates.documents.kept, remaining, holds];
  if (kept.some(({ length }) => length > 0) || (archive && hasRemainingData(archive))) context.setExitCode(1);
};
