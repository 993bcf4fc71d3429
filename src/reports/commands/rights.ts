import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { readWithdrawals, type Withdrawal } from '../../platform/http/withdrawals.ts';
import {
  restoreAsOperator,
  type WithdrawOptions,
  withdrawAsOperator,
} from '../../platform/http/withdrawals-command.ts';

/**
 * Formats the withdrawal of an access right. These commands call the right to a customer's orders `client`,
 * whereas `lastro access` calls it `document`.
 */
const viewOf = ({ right, ...withdrawal }: Withdrawal) => ({
  ...withdrawal,
  right: right && { type: right.type === 'document' ? ('client' as const) : right.type, value: right.value },
});

const lineOf = ({ id, clientId, subject, right, reason, by, at }: ReturnType<typeof viewOf>): string =>
  [
    id,
    subject === null ? clientId : `${clientId} (${subject})`,
    right === null ? 'all rights' : `${right.type} ${right.value}`,
    `${at.toISOString()} ${by}: ${reason}`,
  ].join('  ');

/**
 * `lastro report rights list`: lists every withdrawal of access rights, because all of them apply to reports.
 */
export const listRightsCommand = async (context: CliContext, { json }: { json?: boolean }): Promise<void> => {
  const found = (await readWithdrawals(await context.postgres())).map(viewOf);
  await writeOutput(context, json, found, found.map(lineOf).join('\n') || 'No active withdrawals.');
};

/**
 * `lastro report rights withdraw`: withdraws an API client's access rights like `lastro access withdraw`, but
 * only for the report routes.
 */
export const withdrawCommand = async (
  context: CliContext,
  clientId: string,
  { json, ...options }: WithdrawOptions,
): Promise<void> => {
  const { withdrawal } = await withdrawAsOperator(context, { ...options, clientId, reportsOnly: true });
  const view = viewOf(withdrawal);
  await writeOutput(context, json, view, lineOf(view));
};

/** `lastro report rights restore`: lifts a withdrawal of access rights. */
export const restoreCommand = async (
  context: CliContext,
  id: string,
  { json }: { json?: boolean },
): Promise<void> => {
  if (!(await restoreAsOperator(context, id)))
    throw new ExpectedError(`${id} is not an active withdrawal; see \`lastro report rights list\``, 1);
  await writeOutput(context, json, { id }, `Lifted withdrawal ${id}.`);
};
