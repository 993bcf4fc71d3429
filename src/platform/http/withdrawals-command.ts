import { setTimeout as sleep } from 'node:timers/promises';
import { isCnpj } from '../../shared/cpf-cnpj.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { type CliContext, write } from '../cli/context.ts';
import { ExpectedError } from '../errors.ts';
import { everyClient, similarSubject, subjectsNamed, wasSeen } from '../identity/known-callers.ts';
import { runOrigin } from '../jobs/runs.ts';
import { publishOrWarn } from '../journal/watch.ts';
import { scopes } from './auth.ts';
import { type Right, restoreRight, type Withdrawal, withdrawRight } from './withdrawals.ts';

/** The options of `lastro access withdraw` and `lastro report rights withdraw`. */
export type WithdrawOptions = Partial<Record<'subject' | Right['type'], string>> & {
  reason: string;
  json?: boolean;
};

type Request = Omit<WithdrawOptions, 'json'> & { clientId: string; reportsOnly?: boolean };

const clock = (): Date => new Date();

/**
 * Validates and stores an operator's withdrawal of access, and publishes it to the recovery journal so that a
 * database restore cannot undo it. Says so if the affected client or subject has never presented a token
 * (`seen`).
 * @throws ExpectedError if the right is invalid or the subject is ambiguous
 */
export const withdrawAsOperator = async (
  context: CliContext,
  request: Request,
): Promise<{ withdrawal: Withdrawal; subjectIds: string[]; seen: boolean }> => {
  const { clientId, subject, reason, reportsOnly } = request;
  const right = rightOf(request);
  const db = await context.postgres();
  const subjectIds = subject === undefined ? [] : ((await subjectsNamed(db, [subject])).get(subject) ?? []);
  if (subjectIds.length > 1)
    throw new ExpectedError(
      `--subject: ${subject} matches several subjects (${subjectIds.join(', ')}). Nothing was withdrawn: run the command with the id of each one you mean.`,
    );
  const seen = await wasSeen(db, clientId, subject === undefined ? null : [subject, ...subjectIds]);
  const by = runOrigin(context.env).startedBy;
  const withdrawal = await withdrawRight({ db, clock }, by, {
    clientId,
    subject,
    right,
    reason,
    reportsOnly,
  });
  await publishOrWarn(context);
  if (!seen) await reportUnknown(context, request);
  return { withdrawal, subjectIds, seen };
};

/**
 * Lifts a withdrawal of access and publishes the change to the recovery journal. Returns false if no active
 * withdrawal has this id.
 */
export const restoreAsOperator = async (context: CliContext, id: string): Promise<boolean> => {
  const db = await context.postgres();
  const restored = await restoreRight({ db, clock }, runOrigin(context.env).startedBy, id);
  if (!restored) return false;

  await publishOrWarn(context);
  // Tokens state their time in whole seconds. Any that is issued after this command must count as new.
  await sleep(1_001 - (Date.now() % 1_000));
  return true;
};

/** Tells the operator that no caller has this name. One that looks misspelt may leave a leaver's access in place. */
const reportUnknown = async (context: CliContext, { clientId, subject }: Request): Promise<void> => {
  const onClient = clientId === everyClient ? '' : ` on the client ${clientId}`;
  const who = subject === undefined ? `the client ${clientId}` : `${subject}${onClient}`;
  const similar = subject === undefined ? undefined : await similarSubject(await context.postgres(), subject);

  const advice = similar
    ? `, but it knows ${similar}, who keeps their access. If you meant them, withdraw that name too`
    : '';
  await write(context.stderr, `lastro: the withdrawal is stored. Lastro has no record of ${who}${advice}.\n`);
  if (similar) context.setExitCode(1);
};

/**
 * Validates the right to withdraw. An invalid one would match no token, while the operator believes that it
 * was withdrawn.
 */
const rightOf = ({ scope, area, document, reportsOnly }: Request): Right | null => {
  const given: [Right['type'], string | undefined][] = [
    ['scope', scope],
    ['area', area],
    ['document', document?.replaceAll(/[./-]/g, '').toUpperCase()],
  ];
  const rights = given.flatMap(([type, value]): Right[] => (value === undefined ? [] : [{ type, value }]));
  if (rights.length > 1)
    throw new ExpectedError('expected one of --scope, --area and --document, found several');
  const right = rights[0] ?? null;
  if (scope !== undefined && !scopes.some((known) => known === scope))
    throw new ExpectedError(`--scope: expected one of ${scopes.join(', ')}, found ${scope}`);
  // `lastro report rights` accepts `*`, as release 0.1.0 does, to target the tokens that cover all bank
  // departments (areas) or all customers.
  if (reportsOnly && right?.value === '*') return right;
  if (area !== undefined && !/^[^\s*]+$/.test(area))
    throw new ExpectedError(`--area: expected the id of an area such as CRD01, found ${area}`);
  if (right?.type === 'document' && !isCpf(right.value) && !isCnpj(right.value))
    throw new ExpectedError('--document: expected a valid CPF or CNPJ');
  return right;
};
