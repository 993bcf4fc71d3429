import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openVerifier, principalFrom, scopes } from '../../platform/http/auth.ts';
import { readIdentity } from '../../platform/http/identity-file.ts';
import { Problem } from '../../platform/http/problem.ts';
import { appliesTo, readWithdrawals, withoutWithdrawn } from '../../platform/http/withdrawals.ts';
import { requireSetting, usesSandbox } from '../../platform/real-systems.ts';
import { readUpRecord } from '../home-lock.ts';
import { explainTable } from './explain-table.ts';

const isKnownScope = (name: string): boolean => scopes.some((scope) => scope === name);
const listed = (items: readonly string[]): string => items.join(' ') || 'none';

const explain = async (context: CliContext, token: string) => {
  const config = context.config();
  const sandbox = (await readUpRecord(config.LASTRO_HOME))?.sandbox;
  const issuer =
    config.OIDC_ISSUER === undefined && (sandbox || usesSandbox(config))
      ? `${sandbox ?? `http://127.0.0.1:${config.LASTRO_SANDBOX_PORT}`}/oidc`
      : requireSetting(config, 'OIDC_ISSUER');
  const rights = await openVerifier(readIdentity(config, issuer).issuers)(token, false).catch(
    (error: unknown) => {
      throw error instanceof Problem ? new ExpectedError(error.message, 1) : error;
    },
  );
  const withdrawals = (await readWithdrawals(await context.postgres(), { withLifted: true })).filter(
    (withdrawal) => appliesTo(withdrawal, rights),
  );
  const general = withdrawals.filter(({ reportsOnly }) => !reportsOnly);
  const principal = withoutWithdrawn(principalFrom(rights), general);
  return {
    issuer: rights.issuer,
    clientId: rights.clientId,
    subject: rights.subject,
    names: rights.names,
    kind: rights.kind,
    kindEvidence: rights.kindEvidence,
    expiresAt: new Date(rights.expires * 1_000).toISOString(),
    scopes: [...principal.scopes].filter(isKnownScope),
    areas: [...principal.areas],
    clients: [...principal.clients],
    grants: rights.grants.map((grant) => ({ ...grant, scopes: grant.scopes.filter(isKnownScope) })),
    withdrawals: withdrawals.map(({ id, right, reason, reportsOnly }) => ({
      id,
      right,
      reason,
      reportsOnly,
    })),
    notes: rights.notes,
  };
};

const linesOf = (found: Awaited<ReturnType<typeof explain>>): string[][] => [
  ['issuer', found.issuer],
  ['client', found.clientId],
  ['subject', `${found.subject}${found.names.length > 0 ? ` (${found.names.join(', ')})` : ''}`],
  ['kind', `${found.kind} (${found.kindEvidence})`],
  ['expires', found.expiresAt],
  ['scopes', listed(found.scopes)],
  ['areas', listed(found.areas)],
  ...(found.clients.length > 0 ? [['customers', listed(found.clients)]] : []),
  ...found.grants.map((grant) => [
    'from',
    `${grant.source}: ${listed(grant.scopes)} in ${listed(grant.areas)}`,
  ]),
  ...found.withdrawals.map(({ id, right, reason }) => [
    'withdrawn',
    `${right ? `${right.type} ${right.value}` : 'everything'} (${id}: ${reason})`,
  ]),
  ...found.notes.map((note) => ['note', note]),
];

/** Adds `lastro access explain`. */
export const registerExplain = (access: Command, context: CliContext): void => {
  effect(access.command('explain'), 'reads')
    .description(
      'show which rights a token gets, or who reads a lake table, and why; exit code 1 if the token is refused',
    )
    .argument('[token]', 'an access token, or - to read it from standard input')
    .option('--table <name>', 'explain this lake table instead of a token')
    .option('--json', 'print the result as JSON')
    .action(async (given: string | undefined, { table, json }: { table?: string; json?: boolean }) => {
      if (given === undefined && table !== undefined) return explainTable(context, table, json);
      if (given === undefined || table !== undefined)
        throw new ExpectedError('expected either a token or --table');
      const token = (given === '-' ? await text(context.stdin) : given).trim().replace(/^Bearer +/i, '');
      const found = await explain(context, token);
      const lines = linesOf(found).map(([label = '', value]) => `${label.padEnd(10)}${value}`);
      await writeOutput(context, json, found, lines.join('\n'));
    });
};
