// The public interface of the privacy module.

import { type Command, Option } from 'commander';
import { checkOption } from '../platform/cli/check-option.ts';
import type { CliContext } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { alwaysJsonOption, jsonOption } from '../platform/cli/json-option.ts';
import { integerOption } from '../platform/cli/numbers.ts';
import { type Backlog, bodiesOf } from '../platform/journal/replay.ts';
import { dropUnsentMail } from '../platform/messaging/mail.ts';
import type { Db } from '../platform/postgres/pool.ts';

export type { SubjectDeps } from './access/answer.ts';
export type { ErasuresReplayed } from './replay.ts';

const outHelp =
  'output file, or - for standard output; a name that ends in .pdf gives a signed PDF in Portuguese';

/**
 * Deletes the e-mails that erasures dropped and a restore brought back. Unlike the rest of an erasure, this cannot wait
 * for the reconciliation: a worker would send them.
 */
export const replayDroppedMail = (db: Db, backlog: Backlog): Promise<void> =>
  dropUnsentMail(
    db,
    bodiesOf(backlog, 'person.erasure').flatMap(({ mails }) => (Array.isArray(mails) ? mails : [])),
  );

/** Loads the replay of erasures after a restore. It is loaded on demand, because it imports every place. */
export const loadErasureReplay = (): Promise<typeof import('./replay.ts')> => import('./replay.ts');

/** Adds `lastro report subject` and `erasure`. Like the commands below, they are loaded on demand for the same reason. */
export const registerSubjectReports = (report: Command, context: CliContext): void => {
  effect(report.command('subject'), 'reads')
    .description('export all data held on one person, as JSON or a signed PDF (LGPD, art. 18)')
    .argument('<cpf>', 'the CPF, or - to read it from standard input and keep it out of the shell history')
    .requiredOption('--purpose <text>', 'why the data is needed; recorded in the audit trail')
    .option('--out <file>', outHelp)
    .option('--force', 'overwrite an existing file')
    .option(...alwaysJsonOption)
    .action(async (cpf, options) =>
      (await import('./access/command.ts')).subjectCommand(context, cpf, options),
    );
  effect(report.command('erasure'), 'reads')
    .description('print the receipt of an erasure, as JSON or a signed PDF')
    .argument('<reference>', 'the reference that `lastro erase` was given')
    .option('--cpf <cpf>', 'check that the erasure was of this person, and print the CPF on the PDF')
    .option('--out <file>', outHelp)
    .option('--force', 'overwrite an existing file')
    .option(...alwaysJsonOption)
    .action(async (reference, options) =>
      (await import('./receipt/command.ts')).receiptCommand(context, reference, options),
    );
};

/** Adds `lastro access record`. */
export const registerRecord = (access: Command, context: CliContext): void => {
  effect(access.command('record'), 'reads')
    .description('print the record of processing activities (LGPD, art. 37) as Markdown')
    .addOption(
      new Option('--language <language>', 'language of the Markdown').choices(['en', 'pt']).default('en'),
    )
    .option('--out <file>', outHelp)
    .option('--force', 'overwrite an existing file')
    .option(...jsonOption)
    .action(async (options) => (await import('./record/command.ts')).recordCommand(context, options));
};

/** Adds `lastro hold`. */
export const registerHold = (program: Command, context: CliContext): void => {
  effect(program.command('hold'), 'writes', {
    onlyWith: ['reason', 'release', 'narrow', 'client', 'withoutClient'],
  })
    .description('place, list or lift legal holds, which keep records from erasure and retention')
    .argument('[id]', "an order's id, a contract number, a CNPJ, a CPF, an area's id, or the id of a hold")
    .option('--reason <text>', 'place a hold, with this reason')
    .option('--release', 'lift the hold, and list the erasures that it left incomplete')
    .addOption(
      new Option('--narrow', "limit a broad hold on an area to the area's own records").conflicts([
        'reason',
        'release',
      ]),
    )
    .addOption(
      new Option(
        '--client <id>',
        'a client id by which archived orders name the held person or company; repeatable',
      )
        .argParser((id: string, earlier: string[] = []) => [...earlier, id.trim()])
        .conflicts(['release', 'narrow']),
    )
    .addOption(
      new Option('--without-client', 'state that the held person or company has no client id').conflicts([
        'client',
        'release',
        'narrow',
      ]),
    )
    .addOption(
      new Option('--kind <kind>', 'what the id names, if Lastro does not have it yet').choices([
        'order',
        'contract',
        'area',
      ]),
    )
    .option('--dry-run', 'validate the options without changing anything')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro hold 11.444.777/0001-61 --reason "Processo 123"
  lastro hold 529.982.247-25 --client cli_123 --reason "Processo 789"
  lastro hold CCB-77 --reason "Processo 456"
  lastro hold
  lastro hold 11.444.777/0001-61 --release`,
    )
    .action(async (id, options) => (await import('./holds/command.ts')).holdCommand(context, id, options));
};

/** Adds `lastro suppression`. */
export const registerSuppression = (program: Command, context: CliContext): void => {
  effect(program.command('suppression'), 'writes', { onlyWith: ['block', 'unblock', 'end'] })
    .description('show which records of erased people arrived again, or stop leaving them out')
    .argument('[reference]', 'the reference that `lastro erase` was given')
    .option('--cpf <cpf>', 'only this person')
    .addOption(
      new Option('--block', "keep the person's new rows out of the lake too").conflicts(['unblock', 'end']),
    )
    .addOption(
      new Option(
        '--unblock',
        'accept new rows again, as for a customer who has come back; erased records stay out',
      ).conflicts('end'),
    )
    .option(
      '--end',
      'accept even the erased records again, as after erasing the wrong person; cannot be undone',
    )
    .option('--reason <text>', 'why; recorded in the audit trail, and required with --end')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro suppression
  lastro suppression LGPD-118 --block
  lastro suppression LGPD-118 --unblock --reason "Abriu nova conta"`,
    )
    .action(async (reference, options) =>
      (await import('./suppressions/command.ts')).suppressionCommand(context, reference, options),
    );
};

/** Adds `lastro retention`. */
export const registerRetention = (program: Command, context: CliContext): void => {
  effect(program.command('retention'), 'writes', { printsOutcome: true, onlyWith: ['period', 'apply'] })
    .description("show or set how long an area's orders, or a lake table's rows, are kept")
    .argument('[area]', 'area id, or a loaded or consolidated table')
    .option('--period <period>', 'years or months, such as 10y or 60mo; or "none"')
    .option('--column <column>', "for a table: the date or timestamp from which a row's period counts")
    .option('--apply', 'delete the expired rows of the table, or of all tables, as workers do each night')
    .option(...checkOption)
    .option(
      '--confirm <count>',
      'agree to a shorter period that deletes up to this many orders or rows at once',
      integerOption(0),
    )
    .option('--dry-run', 'count the orders or rows that the period would affect, without changing anything')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro retention
  lastro retention CRD01 --period 20y
  lastro retention core.pagamentos --period 5y --column pago_em
Exit codes: 0 success, 1 a shorter period needs --confirm, 2 invalid usage.`,
    )
    .action(async (area, options) =>
      (await import('./retention-command.ts')).retentionCommand(context, area, options),
    );
};

/** Looks a person up for a search of the audit trail. */
export const findAudited: typeof import('./access/answer.ts').findAudited = async (...args) =>
  (await import('./access/answer.ts')).findAudited(...args);
