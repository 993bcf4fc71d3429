import type { Command } from 'commander';
import { type CliContext, type RegisterCommands, write, writeOutput } from '../src/platform/cli/context.ts';
import { effect } from '../src/platform/cli/effects.ts';
import { alwaysJsonOption, jsonOption } from '../src/platform/cli/json-option.ts';
import { integerOption } from '../src/platform/cli/numbers.ts';
import { ExpectedError } from '../src/platform/errors.ts';
import { plainCount } from '../src/shared/wording/counted.ts';
import { registerArchivedOrders } from './archived-orders-command.ts';
import type { Calls } from './calls.ts';
import type { Expectation } from './case.ts';
import { sandboxCases, undeterminedCases } from './cases.ts';
import { registerConsorcio } from './consorcio/consorcio-cli.ts';
import { registerCustomers } from './credit/customers-cli.ts';
import { registerDemo } from './demo/command.ts';
import { type Fault, type FaultInput, faultKinds, sandboxTargets } from './faults.ts';
import { registerOrders } from './orders-cli.ts';
import { registerPostgres } from './postgres-cli.ts';
import { sandboxAddress } from './sandbox-address.ts';
import { secretFor } from './secret.ts';
import { registerSqlServer } from './sqlserver/sqlserver-cli.ts';

const caseExamples = `
Examples:
  $ npx lastro sandbox cases
  $ npx lastro sandbox cases --json | jq '.[0].request'`;

const faultExamples = `
Examples:
  $ npx lastro sandbox faults add powers error --times 3
  $ npx lastro sandbox faults add registry outage
  $ npx lastro sandbox faults add ptax type_change --field cotacaoVenda
  $ npx lastro sandbox faults add "*" latency --ms 250
  $ npx lastro sandbox faults
  $ npx lastro sandbox faults clear`;

const line = (context: CliContext, text: string): Promise<void> => write(context.stdout, `${text}\n`);

/**
 * Sends a request to the running sandbox.
 * @throws ExpectedError if the sandbox is unreachable or rejects the request
 */
const callSandbox = async (
  context: CliContext,
  method: string,
  path: string,
  body?: unknown,
): Promise<unknown> => {
  const url = `${sandboxAddress(context)}${path}`;
  const secret = await secretFor(url, context.config().LASTRO_HOME);
  const response = await fetch(url, {
    method,
    headers: { authorization: `Bearer ${secret}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  }).catch(() => {
    throw new ExpectedError(`cannot reach the sandbox at ${url}: start one with "npx lastro up"`, 1);
  });
  const text = await response.text();
  if (!response.ok)
    throw new ExpectedError(`the sandbox rejected the request (status ${response.status}): ${text}`);
  return text === '' ? undefined : JSON.parse(text);
};

const endOf = (end: Expectation): string =>
  'status' in end ? String(end.status) : [end.verdict, end.failureReason].filter(Boolean).join(': ');

const registerCases = (sandbox: Command, context: CliContext): void => {
  effect(sandbox.command('cases'), 'reads')
    .description('list a sample request for each order scenario, with its expected outcome')
    .option('--undetermined', 'list the cases that wait for a reviewer or a partner instead')
    .option(...jsonOption)
    .addHelpText('after', caseExamples)
    .action(async ({ undetermined, json }: { undetermined?: boolean; json?: boolean }) => {
      const cases = undetermined ? undeterminedCases() : sandboxCases();
      if (json) return line(context, JSON.stringify(cases, null, 2));
      for (const one of cases) {
        const end = 'expect' in one ? endOf(one.expect) : `processing: ${one.reason}`;
        await line(context, `${one.name.padEnd(62)} ${end}`);
      }
    });
};

const describe = ({ id, partner, kind, company, times }: Fault): string =>
  [
    `#${id}`,
    partner,
    kind,
    company && `for ${company}`,
    times !== undefined && `${plainCount(times, 'more time')}`,
  ]
    .filter((part) => part)
    .join(' ');

type AddOptions = Pick<FaultInput, 'company' | 'field' | 'times' | 'ms' | 'status'>;

const faultOf = (partner: string, kind: string, options: AddOptions): FaultInput => {
  const foundPartner = [...sandboxTargets, '*' as const].find((name) => name === partner);
  if (!foundPartner)
    throw new ExpectedError(`expected one of ${sandboxTargets.join(', ')} or "*", found ${partner}`);
  const foundKind = faultKinds.find((name) => name === kind);
  if (!foundKind) throw new ExpectedError(`expected one of ${faultKinds.join(', ')}, found ${kind}`);
  return { ...options, partner: foundPartner, kind: foundKind };
};

const registerFaults = (sandbox: Command, context: CliContext): void => {
  const faults = effect(sandbox.command('faults'), 'reads')
    .description('list the active faults in the running sandbox')
    .option(...jsonOption)
    .addHelpText('after', faultExamples)
    .action(async ({ json }: { json?: boolean }) => {
      const found = (await callSandbox(context, 'GET', '/sandbox/faults')) as Fault[];
      if (json) return line(context, JSON.stringify(found));
      await line(context, found.length === 0 ? 'no faults' : found.map(describe).join('\n'));
    });
  effect(faults.command('add'), 'operates')
    .description('inject a fault into the responses of a partner or a public API')
    .argument('<partner>', `${sandboxTargets.join(', ')}, or "*"`)
    .argument('<kind>', `one of ${faultKinds.join(', ')}`)
    .option('--company <cnpj>', 'only requests about this company')
    .option('--field <name>', 'field to change, for type_change, dropped_field and added_field')
    .option('--times <n>', 'affect only this many requests', integerOption())
    .option('--ms <n>', 'delay in milliseconds, for latency', integerOption(0))
    .option('--status <n>', 'HTTP status code, for error', integerOption())
    .option(...jsonOption)
    .action(async (partner: string, kind: string, _: unknown, command: Command) => {
      const { json, ...options } = command.optsWithGlobals<AddOptions & { json?: boolean }>();
      const fault = (await callSandbox(
        context,
        'POST',
        '/sandbox/faults',
        faultOf(partner, kind, options),
      )) as Fault;
      await writeOutput(context, json, fault, describe(fault));
    });
  effect(faults.command('clear'), 'operates')
    .description('remove one fault, or all faults')
    .argument('[id]', 'fault id (default: all)')
    .option(...jsonOption)
    .action(async (id: string | undefined, _: unknown, command: Command) => {
      await callSandbox(context, 'DELETE', id === undefined ? '/sandbox/faults' : `/sandbox/faults/${id}`);
      const text = id === undefined ? 'Removed all faults.' : `Removed fault #${id}.`;
      await writeOutput(context, command.optsWithGlobals().json, { cleared: id ?? 'all' }, text);
    });
};

/** Registers `lastro sandbox`, whose commands inspect the stand-ins, generate data and inject faults. */
export const register: RegisterCommands = (program, context) => {
  const sandbox = program
    .command('sandbox')
    .description('work with the simulated partners and generate demo data');
  registerDemo(sandbox, context);
  registerCases(sandbox, context);
  registerFaults(sandbox, context);
  registerArchivedOrders(sandbox, context);
  registerOrders(sandbox, context);
  registerCustomers(sandbox, context);
  registerPostgres(sandbox, context);
  registerConsorcio(sandbox, context);
  registerSqlServer(sandbox, context);
  effect(sandbox.command('calls'), 'reads')
    .description('count the requests that the partners received')
    .option('--company <cnpj>', 'also count the requests about this company')
    .option(...alwaysJsonOption)
    .addHelpText('after', '\nExamples:\n  $ npx lastro sandbox calls --company 12ABC34501DE35')
    .action(async ({ company }: { company?: string }) => {
      const query = company === undefined ? '' : `?company=${encodeURIComponent(company)}`;
      const counts = (await callSandbox(context, 'GET', `/sandbox/calls${query}`)) as ReturnType<
        Calls['snapshot']
      >;
      await line(context, JSON.stringify(counts, null, 2));
    });
};
