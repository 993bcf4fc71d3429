import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { table } from '../../platform/cli/table.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { detectRestore, requireReconciled } from '../../platform/journal/command-check.ts';
import { messageOf } from '../../shared/errors.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { confirmRecords, listUnconfirmed, type Unconfirmed } from './unconfirmed.ts';

const tableOf = (records: readonly Unconfirmed[]): string =>
  table(
    records.map(({ kind, key, changedAt, version }) => ({
      kind,
      key,
      'lost change': changedAt.toISOString(),
      'stored version': version ?? 'none',
    })),
  );

/** Runs `lastro mandates unconfirmed`. */
export const unconfirmedCommand = async (
  context: CliContext,
  { json }: { json?: boolean },
): Promise<void> => {
  const records = await listUnconfirmed(await context.postgres());
  if (records.length === 0) await requireReconciled(context);
  await writeOutput(
    context,
    json,
    records,
    records.length > 0 ? tableOf(records) : 'No record is unconfirmed.',
  );
};

const databaseBehindNotice = defineNotice({
  code: 'mandates.database_behind',
  harmlessBecause:
    'The command only shows records, which the operator needs for the repair, and decides no order.',
  message: () =>
    'the database is older than the object store, so this may lack revocations; see docs/runbooks/database-behind.md',
});

const recordsUnconfirmedNotice = defineNotice({
  code: 'mandates.records_unconfirmed',
  harmlessBecause:
    'The command only shows records, which the operator needs for the repair, and orders do not rely on an unconfirmed one.',
  message: () =>
    'a restore undid changes to some records, so this may lack revocations; see `lastro mandates unconfirmed`',
});

const restoreUnknownNotice = defineNotice({
  code: 'mandates.restore_unknown',
  harmlessBecause: 'The command only shows records, and decides no order.',
  message: ({ cause }: { cause: string }) => `cannot tell whether the database was restored: ${cause}`,
});

const restoreWarning = async (context: CliContext): Promise<Notice | undefined> => {
  if (await detectRestore(context)) return databaseBehindNotice();
  return (await listUnconfirmed(await context.postgres())).length > 0
    ? recordsUnconfirmedNotice()
    : undefined;
};

/**
 * Warns that a restore may have undone changes. Commands that show stored records warn instead of failing,
 * because an operator needs them to repair the restore.
 */
export const warnOfRestore = async (context: CliContext): Promise<void> => {
  const warning = await restoreWarning(context).catch((error: unknown) =>
    restoreUnknownNotice({ cause: messageOf(error) }),
  );
  if (warning) context.stderr.write(`warning: ${warning.message}\n`);
};

/** Strips the punctuation from a CPF or CNPJ. Other keys are returned unchanged. */
const keyOf = (text: string): string =>
  /^\w{2,3}\.\w{3}\.\w{3}(\/\w{4})?-\d{2}$/.test(text) ? text.replace(/\W/g, '') : text;

/** Runs `lastro mandates confirm`. */
export const confirmCommand = async (
  context: CliContext,
  keys: readonly string[],
  { all = false, reason, json }: { all?: boolean; reason: string; json?: boolean },
): Promise<void> => {
  if (all === keys.length > 0) throw new ExpectedError('expected either the keys of records, or --all');
  const confirmed = await confirmRecords(await context.postgres(), all ? 'all' : keys.map(keyOf), {
    by: `local:${localUser()}`,
    at: new Date(),
    reason,
  });
  if (confirmed.length === 0) await requireReconciled(context);
  const text = confirmed.length > 0 ? `Confirmed:\n${tableOf(confirmed)}` : 'No record is unconfirmed.';
  await writeOutput(context, json, confirmed, text);
};
