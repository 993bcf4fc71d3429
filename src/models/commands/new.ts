import { mkdir } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { isTableName } from '../../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { registerFile } from '../../platform/cli/registered-files.ts';
import { columnName, titleKey } from '../../platform/columns/names.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { codeOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { isNamedLikeWeight } from '../definition/columns.ts';
import { type Proposal, type ProposalOptions, proposeModel } from '../definition/propose.ts';
import { exampleDefinition, exampleVariables, proposedDefinition } from '../definition/scaffold.ts';
import { openModelDeps } from '../dependencies.ts';
import { readQuery } from '../queries.ts';
import { splitColumns } from './table-columns.ts';

export type NewOptions = Partial<ProposalOptions> & {
  readonly folder?: string;
  readonly from?: string;
  readonly area: string;
  readonly months: number;
  readonly json?: boolean;
};

const personalReason = 'it is declared personal, and models may not read personal columns';

const requireReadableOptions = (options: NewOptions, personal: readonly string[]): void => {
  for (const option of ['target', 'id', 'date', 'weight'] as const) {
    const given = options[option];
    if (given && personal.some((name) => titleKey(name) === titleKey(columnName(given)))) {
      throw new ExpectedError(`--${option} ${given}: ${personalReason}. Name another column.`);
    }
  }
};

const propose = async (context: CliContext, options: NewOptions): Promise<Proposal | undefined> => {
  const { from, target, area } = options;
  if (from === undefined && target === undefined) return undefined;
  if (from === undefined || target === undefined)
    throw new ExpectedError('--from and --target must be given together');
  if (!isTableName(from))
    throw new ExpectedError(
      `--from: expected a table such as credito.propostas, found ${JSON.stringify(from)}`,
    );
  return withOpened(openModelDeps(context), async (deps) => {
    const { readable, personal, key } = await splitColumns(deps, from);
    requireReadableOptions(options, personal);

    const selected = personal.length > 0 && readable.length > 0 ? readable.map(quoteName).join(', ') : '*';
    const source = await readQuery(
      deps,
      { part: 'tabela', sql: `SELECT ${selected} FROM ${from}`, area },
      { signal: context.signal },
    );
    const proposal = await proposeModel(deps.session, source, { ...options, target }, key);

    const withheld = Object.fromEntries(personal.map((name) => [name, personalReason]));
    return { ...proposal, skipped: { ...withheld, ...proposal.skipped } };
  });
};

const keyLines = ({ id, computedKey }: Proposal): string[] => {
  if (!computedKey) {
    return [`proposta_id is ${id} (--id names another column)`];
  }

  const { columns, includesOutcome } = computedKey;
  const computed = `no column identifies an application, so proposta_id is computed from ${includesOutcome ? 'all columns' : columns.join(', ')} (--id names one)`;
  const warning =
    'some rows differ only in their outcome or dates, so a row whose outcome changes will count as new: add an id column';
  return includesOutcome ? [computed, warning] : [computed];
};

const describe = (proposal: Proposal): string[] => {
  const { rows, defaultRate, weight, variables, skipped, proxies, outcome, codes } = proposal;
  const protectedNames = variables.filter(({ isProtected }) => isProtected).map(({ name }) => name);
  return [
    `${plainCount(rows, 'row')}, ${weight ? 'weighted ' : ''}default rate ${(defaultRate * 100).toFixed(1)} %, ${plainCount(variables.length - protectedNames.length, 'variable')}`,
    ...keyLines(proposal),
    ...variables
      .filter(({ name }) => isNamedLikeWeight(name))
      .map(({ name }) => `if ${name} is a sampling weight, delete the file and repeat with --weight ${name}`),
    ...(outcome.bad.length + outcome.good.length > 2
      ? [`defaulted: ${outcome.bad.join(', ')}; repaid: ${outcome.good.join(', ')}`]
      : []),
    protectedNames.length > 0
      ? `protected attributes, compared but not trained on: ${protectedNames.join(', ')}`
      : 'no protected attribute was recognised by its name: check the variables',
    ...(proxies.length > 0
      ? [`check before use, since they can stand in for a protected attribute: ${proxies.join(', ')}`]
      : []),
    ...(proposal.gaps.size > 0
      ? [
          `often empty, so \`missing\` lets an application pass without them: ${[...proposal.gaps.keys()].join(', ')}`,
        ]
      : []),
    ...(codes.length > 0
      ? [`if these numbers are codes, set their kind to 'category': ${codes.join(', ')}`]
      : []),
    ...Object.entries(skipped).map(([column, reason]) => `excluded ${column}: ${reason}`),
    ...(proposal.contracts?.benefit
      ? [
          `the table has contract columns: uncomment \`contracts\` in the definition to ${proposal.contracts.benefit}`,
        ]
      : []),
  ];
};

/** Runs `lastro model new`, which writes a model definition and an example application. */
export const newCommand = async (context: CliContext, name: string, options: NewOptions): Promise<void> => {
  if (!/^[a-z][a-z0-9_]{0,60}$/.test(name))
    throw new ExpectedError(
      `expected a name of lower-case letters, digits and _, found ${JSON.stringify(name)}`,
    );
  const { area, months, from: table = '' } = options;
  const proposal = await propose(context, options);
  const folder = resolve(options.folder ?? context.config().LASTRO_MODELS ?? 'models');
  const stem = join(folder, name.replaceAll('_', '-'));
  const [file, request] = [`${stem}.ts`, `${stem}.request.json`];
  await mkdir(folder, { recursive: true });
  try {
    const text = proposal
      ? proposedDefinition({ name, area, table, months }, proposal)
      : exampleDefinition(name, area);
    await writeOutputFile(file, text, { replace: false });
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
    throw new ExpectedError(`${file} already exists; nothing was written`, 1);
  }
  const application = { applicationId: 'example-1', variables: proposal?.sample ?? exampleVariables };
  await writeOutputFile(request, `${JSON.stringify(application, null, 2)}\n`);
  await registerFile(context, 'models', file);

  const shown = (path: string): string =>
    relative('.', path).startsWith('..') ? path : relative('.', path) || '.';
  const lines = [
    ...(proposal ? describe(proposal) : []),
    `wrote ${shown(file)} and an example application, ${shown(request)}`,
    `next: lastro model train ${name}`,
  ];
  const result = {
    file,
    request,
    id: proposal?.id,
    variables: proposal?.variables,
    skipped: proposal?.skipped,
    proxies: proposal?.proxies,
  };
  await writeOutput(context, options.json, result, lines.join('\n'));
};
