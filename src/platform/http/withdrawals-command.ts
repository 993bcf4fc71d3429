import { isCnpj } from '../../shared/cpf-cnpj.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { type CliContext, write } from '../cli/context.ts';
import { ExpectedError } from '../errors.ts';
import { everyClient, subjectsNamed, wasSeen } from '../identity/known-callers.ts';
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

/** What an operator must do after a leak, since lifting a withdrawal also lifts it for the leaked tokens. */
export const leakSteps = 'rotate the credentials at the issuer, and wait until the old tokens expire';

const clock = (): Date => new Date();

/**
 * Validates and stores an operator's withdrawal of access, and publishes it to the recovery journal so that a
 * database restore cannot undo it. Warns if the affected client or subject has never presented a token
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
  if (!seen) await write(context.stderr, unknownCallerWarning(request));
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
  await write(
    context.stderr,
    `lastro: WARNING: Unexpired tokens regain this access, including leaked ones. After a leak, withdraw it again unless you have done both: ${leakSteps}.\n`,
  );
  return true;
};

const unknownCallerWarning = ({ clientId, subject }: Request): string => {
  const who =
    subject === undefined
      ? `the client ${clientId}`
      : `${subject}${clientId === everyClient ? '' : ` on the client ${clientId}`}`;
  return `lastro: WARNING: Lastro has no record of ${who}, so this may withdraw nothing. The withdrawal is stored and applies to any token with exactly this ${subject === undefined ? 'client id' : 'subject id, user name or e-mail address'}. Check the spelling.\n`;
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
