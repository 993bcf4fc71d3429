import { type CliContext, type RegisterCommands, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { table } from '../../platform/cli/table.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { readWithdrawals, type Withdrawal } from '../../platform/http/withdrawals.ts';
import {
  restoreAsOperator,
  type WithdrawOptions,
  withdrawAsOperator,
} from '../../platform/http/withdrawals-command.ts';
import { everyClient } from '../../platform/identity/known-callers.ts';
import { registerRecord } from '../../privacy/privacy.ts';
import { registerExplain } from '../access/explain.ts';
import { listOwned, ownedText, registerOwned } from '../access/owned-command.ts';

/** `lastro access`: explains a token's rights, and withdraws rights before tokens expire. */
export const register: RegisterCommands = (program, context) => {
  const access = program
    .command('access')
    .description('explain, withdraw and restore access to the API')
    .addHelpText(
      'after',
      `
A withdrawal applies to every route; each process reloads withdrawals once a second.
Orders already placed continue.

Examples:
  lastro access withdraw area-CRD01 --reason "Chave vazada"
  lastro access withdraw portal --subject maria --scope orders:review --reason "Mudou de função"
  lastro access withdraw --subject maria@bank.example --reason "Desligada"
  lastro access explain "$TOKEN"
  lastro access explain --table gold.envelopes
  lastro access owned maria --remove query:carteira
  lastro access record
  lastro access list
  lastro access restore wdr_01M…`,
    );
  effect(access.command('list', { isDefault: true }), 'reads')
    .description('list active withdrawals, newest first')
    .option(...jsonOption)
    .action(async ({ json }: { json?: boolean }) => {
      const found = await readWithdrawals(await context.postgres());
      await writeOutput(
        context,
        json,
        found,
        found.length > 0 ? table(found.map(rowOf)) : 'No active withdrawals.',
      );
    });
  effect(access.command('withdraw'), 'writes')
    .description('withdraw all rights, or one right, from a client or a person')
    .argument('[client]', "the token's client id; omit it to apply to --subject on all clients")
    .option('--subject <subject>', 'only from this person: subject id, user name or e-mail address')
    .option('--scope <scope>', 'only this scope; `admin` is withdrawn too, because it includes every scope')
    .option('--area <area>', 'only this area; a token for all areas loses access to every area')
    .option(
      '--document <document>',
      'only this customer (CPF or CNPJ); a token for all customers loses access to every customer',
    )
    .requiredOption('--reason <text>', 'reason, recorded in the audit trail')
    .option(...jsonOption)
    .action((client: string | undefined, options: WithdrawOptions) => withdraw(context, client, options));
  effect(access.command('restore'), 'writes')
    .description('lift a withdrawal, for the tokens that are issued from now on')
    .argument('<id>', 'withdrawal id, from `lastro access list`')
    .option(...jsonOption)
    .action(async (id: string, { json }: { json?: boolean }) => {
      if (!(await restoreAsOperator(context, id)))
        throw new ExpectedError(`${id} is not an active withdrawal; see \`lastro access list\``, 1);
      await writeOutput(context, json, { id }, `Lifted withdrawal ${id}.`);
    });
  registerOwned(access, context);
  registerExplain(access, context);
  registerRecord(access, context);
};

const withdraw = async (
  context: CliContext,
  client: string | undefined,
  { json, ...options }: WithdrawOptions,
): Promise<void> => {
  const clientId = client ?? everyClient;
  if (clientId === everyClient && !options.subject)
    throw new ExpectedError('expected a client, --subject or both');
  const { withdrawal, subjectIds, seen } = await withdrawAsOperator(context, { ...options, clientId });
  const result = { ...withdrawal, ...(subjectIds.length > 0 ? { subjectIds } : {}) };
  const { readStandingActs } = await import('../../mandates/mandates.ts');
  const subjects = [options.subject ?? clientId, ...subjectIds];
  const { pendingChanges, keptAnswers } = await readStandingActs(
    await context.postgres(),
    subjects,
    new Date(),
  );
  const owned = await listOwned(await context.postgres(), subjects);

  const text = [
    table([rowOf(result)]),
    ...pendingChanges.map(
      (id) =>
        `Their mandate change ${id} is still pending; to end it: POST /v1/mandates/changes/${id}/reject`,
    ),
    ...keptAnswers.map(
      (id) => `Their kept answer ${id} still applies; to end it: POST /v1/mandates/approvals/${id}/revoke`,
    ),
    ...(owned.length > 0
      ? [
          `They still own these; to remove them: lastro access owned ${subjects[0]} --remove all`,
          ownedText(owned),
        ]
      : []),
  ];
  await writeOutput(context, json, { ...result, seen, pendingChanges, keptAnswers, owned }, text.join('\n'));
};

const rowOf = ({
  id,
  clientId,
  subject,
  subjectIds = [],
  right,
  reportsOnly,
  reason,
  by,
  at,
}: Withdrawal) => ({
  id,
  client: subject === null ? clientId : `${clientId} (${[...new Set([subject, ...subjectIds])].join(' = ')})`,
  withdrawn:
    (right === null ? 'everything' : `${right.type} ${right.value}`) + (reportsOnly ? ' (reports only)' : ''),
  since: at.toISOString().slice(0, 19).replace('T', ' '),
  by,
  reason,
});
