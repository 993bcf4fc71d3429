import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { table } from '../../platform/cli/table.ts';
import { requireReconciled } from '../../platform/journal/command-check.ts';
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

/** A CPF or CNPJ without its punctuation; any other key as it is. */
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
