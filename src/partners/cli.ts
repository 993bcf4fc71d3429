import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { Argument } from 'commander';
import { type CliContext, type RegisterCommands, writeOutput } from '../platform/cli/context.ts';
import { locateWarning } from '../platform/cli/definition-warnings.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { ExpectedError } from '../platform/errors.ts';
import { codeOf, messageOf } from '../shared/errors.ts';
import { maskText } from '../shared/mask.ts';
import { distinctNotices, type Notice, noticeTexts, type OnNotice, prefixNotice } from '../shared/notice.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { type AdapterExample, type Operation, type PartnerAdapter, partnerOf } from './adapters/adapter.ts';
import { type AdapterViolation, checkPartnerAdapter } from './adapters/conformance.ts';
import { builtInNotices, lackingAdvice, siblingsOf } from './adapters/coverage.ts';
import { isLacking } from './adapters/lacking.ts';
import { loadAdapters } from './adapters/load.ts';
import { type ExampleResult, mismatchesOf } from './adapters/mismatches.ts';
import { runAdapter } from './adapters/run.ts';
import { adapterTemplate } from './adapters/scaffold.ts';
import { openProbe, partnerConnections } from './connection.ts';
import type { Exchange, Reply } from './exchange.ts';
import { examplesMismatchNotice, operationUncheckedNotice, webhookAreaUnknownNotice } from './notices.ts';
import { adapterWarnings } from './warnings.ts';

type Json = { json?: boolean };

type Result = {
  operation: Operation;
  example: number;
  passed: boolean;
  requests: number;
  violations: (AdapterViolation | { check: 'live' | 'found'; severity: 'error'; message: string })[];
};

/** What the examples show besides their results. It changes no exit code. */
type Seen = { readonly results: ExampleResult[]; readonly warnings: Notice[] };

const checkExample = async (
  config: Config,
  adapter: PartnerAdapter,
  { input, found }: AdapterExample<Operation>,
  seen: Seen,
): Promise<Pick<Result, 'requests' | 'violations'>> => {
  const partner = partnerOf[adapter.operation];
  const connection = partnerConnections(config)[partner];
  if (!connection)
    throw new ExpectedError(`${partner} has no address: add partners.${partner} to LASTRO_CONNECTIONS`);
  await using probe = openProbe(partner, connection);
  let failedRequest = '';
  const send = (exchange: Exchange): Promise<Reply> =>
    probe.send(exchange).catch((error: unknown) => {
      failedRequest ||= ` (${exchange.method} ${maskText(exchange.path.replace(/\?.*/, ''))})`;
      throw error;
    });

  try {
    const { operation } = adapter;
    const warn: OnNotice = (notice) => void seen.warnings.push(prefixNotice(`${operation}: `, notice));
    const { value, output, recorded } = await runAdapter(adapter, input, send, warn);
    seen.results.push({ operation, value });

    const violations: Result['violations'] = await checkPartnerAdapter(adapter, input, recorded);
    if (found === (output === null || (Array.isArray(output) && output.length === 0))) {
      const message = found ? 'expected a record, found none.' : 'expected "not found", found a record.';
      violations.push({ check: 'found', severity: 'error', message });
    }
    return { requests: recorded.length, violations };
  } catch (error) {
    return {
      requests: 0,
      violations: [{ check: 'live', severity: 'error', message: messageOf(error) + failedRequest }],
    };
  }
};

/** Asks the parameters partner for each area that has a webhook. A failure shows in the adapter's own examples. */
const unknownWebhookAreas = async (
  config: Config,
  adapter: PartnerAdapter<'parameters'> | undefined,
): Promise<Notice[]> => {
  const { parameters: connection } = partnerConnections(config);
  if (!adapter || !connection || config.MANDATES_FIRST || config.MANDATES_SERVE?.includes('parameters')) {
    return [];
  }

  await using probe = openProbe('parameters', connection);
  const warnings: Notice[] = [];
  for (const [name, { areas = [] }] of Object.entries(connectionsOf(config).webhooks)) {
    for (const areaId of areas) {
      const found = await runAdapter(adapter, { areaId }, probe.send).catch(() => undefined);
      if (found?.value === null) {
        warnings.push(webhookAreaUnknownNotice({ name, areaId }));
      }
    }
  }
  return warnings;
};

const check = async (context: CliContext, only: Operation | undefined, { json }: Json): Promise<void> => {
  const config = context.config();
  const loaded = await loadAdapters(config.LASTRO_PARTNERS);
  const adapters = Object.values(loaded).filter(({ operation }) => !only || operation === only);
  if (adapters.length === 0)
    throw new ExpectedError(
      `no adapter${only ? ` for ${only}` : ''} in LASTRO_PARTNERS; create one with \`lastro partner new\``,
    );

  const connections = partnerConnections(config);
  const results: Result[] = [];
  const seen: Seen = { results: [], warnings: (await adapterWarnings(config)).map(locateWarning) };
  for (const adapter of adapters as PartnerAdapter[]) {
    const { operation, examples } = adapter;
    if (isLacking(connections, operation)) {
      context.stderr.write(`note: ${operationUncheckedNotice({ operation }).message}\n`);
      continue;
    }
    if (examples.length === 0)
      throw new ExpectedError(
        `the adapter for ${operation} has no examples to check; see docs/desk/partners.md`,
      );
    for (const [index, example] of examples.entries()) {
      const found = await checkExample(config, adapter, example, seen);
      results.push({
        operation,
        example: index + 1,
        passed: found.violations.every(({ severity }) => severity !== 'error'),
        ...found,
      });
    }
  }
  const lines = results.flatMap(({ operation, example, passed, requests, violations }) => [
    `${passed ? 'ok  ' : 'FAIL'}  ${operation}, example ${example}${requests > 0 ? ` (${plainCount(requests, 'request')})` : ''}`,
    ...violations.map(({ severity, check, message }) => `      ${severity} ${check}: ${message}`),
  ]);
  await writeOutput(context, json, results, lines.join('\n'));

  const areas = adapters.some(({ operation }) => operation === 'parameters')
    ? await unknownWebhookAreas(config, loaded.parameters)
    : [];
  const mismatches = mismatchesOf(seen.results).map((mismatch) => examplesMismatchNotice({ mismatch }));
  for (const warning of noticeTexts(distinctNotices([...seen.warnings, ...mismatches, ...areas]))) {
    context.stderr.write(`warning: ${warning}\n`);
  }
  for (const notice of builtInNotices(loaded, connections, config.MANDATES_SERVE)) {
    context.stderr.write(`note: ${notice.message}\n`);
  }
  if (results.some(({ passed }) => !passed)) context.setExitCode(1);
};

const create = async (
  context: CliContext,
  operation: Operation,
  { folder, json }: Json & { folder?: string },
): Promise<void> => {
  const target = resolve(folder ?? context.config().LASTRO_PARTNERS ?? 'partners');
  const file = join(target, `${operation}.ts`);
  await mkdir(target, { recursive: true });
  await writeFile(file, adapterTemplate(operation), { flag: 'wx' }).catch((error: unknown) => {
    throw codeOf(error) === 'EEXIST' ? new ExpectedError(`${file} already exists`, 1) : error;
  });
  const next = `Edit it, then run: LASTRO_PARTNERS=${target} lastro partner check ${operation}`;
  const missing = siblingsOf(operation).filter((other) => !existsSync(join(target, `${other}.ts`)));
  const others = missing.flatMap((other) => [
    `The partner ${partnerOf[other]} is also asked for ${other}, in the built-in protocol unless it has an adapter: lastro partner new ${other}`,
    ...lackingAdvice(other),
  ]);
  await writeOutput(context, json, { operation, file }, [`Created ${file}`, next, ...others].join('\n'));
};

/** `lastro partner`: creates and checks partner adapters. */
export const register: RegisterCommands = (program, context) => {
  const partner = program
    .command('partner')
    .description("create and check adapters for a bank's partner systems")
    .addHelpText(
      'after',
      `
Examples:
  lastro partner new powers
  LASTRO_PARTNERS=partners lastro partner check powers`,
    );
  const operation = (syntax: string) =>
    new Argument(syntax, 'operation that the adapter implements').choices(Object.keys(partnerOf));
  effect(partner.command('new'), 'writes-files', { needsSettings: 'local' })
    .description('create an adapter file')
    .addArgument(operation('<operation>'))
    .option('--folder <path>', 'target folder (default: LASTRO_PARTNERS, or ./partners)')
    .option(...jsonOption)
    .action((name: Operation, options: Json & { folder?: string }) => create(context, name, options));
  effect(partner.command('check'), 'reads')
    .description(
      "send each adapter's examples to its partner and run the conformance suite; exit code 1 if one fails",
    )
    .addArgument(operation('[operation]'))
    .option(...jsonOption)
    .action((name: Operation | undefined, options: Json) => check(context, name, options));
};
