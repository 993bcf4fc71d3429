import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import {
  loadSigningKeys,
  parsePublicJwks,
  publicJwks,
  signingKeysFile,
} from '../../platform/security/signing-keys.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { lossText } from '../losses.ts';
import type { Difference } from '../proof/differences.ts';
import type { Mismatches } from '../proof/evidence.ts';
import { UnequalError, validateMigration } from '../proof/validate.ts';
import { type Certificate, readCertificate, type TransformedTable } from '../state/certificate.ts';
import { languageText } from '../tsql/language.ts';
import { openMigration } from './open.ts';
import { requireWritable } from './out-file.ts';
import { type RunOptions, requestOf } from './run.ts';

const valueText = (value: string | null | undefined): string =>
  value === undefined ? 'no row' : value === null ? 'NULL' : JSON.stringify(value);

/** Whether a difference has only the hashes of a table without a key, or of a range. */
const isOfHashes = ({ column, copied, found }: Difference): boolean =>
  column === undefined && copied !== undefined && found !== undefined;

const differenceText = (difference: Difference): string => {
  const { table, side, key, column, copied, found } = difference;
  if (isOfHashes(difference)) {
    return `  ${table}: the ${side}'s rows differ from those that were copied`;
  }

  const place = [
    [table, key.join(', ')].filter(Boolean).join(' '),
    ...(column === undefined ? [] : [column]),
  ];
  return `  ${place.join(', ')}: copied ${valueText(copied)}, the ${side} has ${valueText(found)}`;
};

const totalsText = ([table, totals]: [string, Mismatches['witnesses']]): string => {
  const [first] = totals;
  const columns = totals.map(({ column }) => column).join(', ');
  const plain = (text = ''): string => text.replace(', sum null', '');
  return `  ${table}: the totals of ${columns} differ. In ${first?.column}, the source counts ${plain(first?.source)}; the target ${plain(first?.target)}`;
};

export const unequalText = ({ values, computed, witnesses }: Mismatches): string => {
  const hasRows = ({ table, side }: Difference): boolean =>
    values.some((each) => each.table === table && each.side === side && !isOfHashes(each));

  return [
    ...values.filter((each) => !isOfHashes(each) || !hasRows(each)).map(differenceText),
    ...computed.map(
      ({ source, rows, difference }) =>
        `  ${source}: ${plainCount(rows, 'row')} in the source, in the target ${difference}`,
    ),
    ...[...Map.groupBy(witnesses, ({ table }) => table)].map(totalsText),
  ].join('\n');
};

const tableText = ({ name, rows, hash }: TransformedTable): string =>
  `${name}: ${rows === null ? 'not readable' : `${plainCount(rows, 'row')}, hash ${hash}`}`;

type Period = { readonly from: string; readonly to: string };

const durationText = ({ from, to }: Period): string =>
  `${((Date.parse(to) - Date.parse(from)) / 1_000).toFixed(1)} s`;

const freezeText = (certified: Period, downtime: Period | undefined): string =>
  downtime
    ? `The source was frozen for ${durationText(downtime)}. That includes your commands; the certificate covers ${durationText(certified)} between them.`
    : `The source was frozen for ${durationText(certified)}. The downtime was longer: this excludes the --freeze, --switch and --thaw commands.`;

/** The most names in one line. */
const maxNames = 5;

const namesText = (names: readonly string[]): string =>
  names.slice(0, maxNames).join(', ') +
  (names.length > maxNames ? ` and ${names.length - maxNames} more` : '');

/** One line for each kind of finding and person. */
const acceptedLines = (accepted: NonNullable<Certificate['accepted']>): string[] =>
  [
    ...Map.groupBy(accepted, ({ finding, acceptedBy }) => `${finding.split(':')[0]} ${acceptedBy}`).values(),
  ].map((group) => `${namesText(group.map(({ finding }) => finding))}, by ${group[0]?.acceptedBy}`);

type Occasion = {
  /** What to show of `notProven`. The command that signs leaves out what every certificate says. */
  readonly remarks?: readonly string[];
  /** A certificate is signed before the downtime ends, so only its cutover can give that. */
  readonly downtime?: Period | undefined;
};

export const certificateText = (
  {
    certificateId,
    issuedAt,
    source: { address, language },
    accepted = [],
    tables,
    computed,
    losses,
    freeze,
    leftBehind = [],
    notProven = [],
    transformation,
  }: Certificate,
  { remarks, downtime }: Occasion = {},
): string => {
  const rows = tables.reduce((sum, table) => sum + table.rows, 0);
  const columns = tables.reduce((sum, table) => sum + table.columns.length, 0);
  const views = computed.filter(({ source }) => !tables.some((table) => table.source === source)).length;
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
  const excluded = leftBehind.filter(({ isExcluded }) => isExcluded).map(({ name }) => name);
  const origin = `The source was ${address}${language ? `, read in ${languageText(language)}` : ''}.`;

  return [
    `${certificateId}, ${issuedAt}: ${plainCount(rows, 'row')} of ${plainCount(tables.length, 'table')} with ${plainCount(columns, 'column')}, and ${plainCount(views, 'view')}, are equal${losses.length > 0 ? ', except for' : ''}`,
    ...losses.map(lossText),
    ...(freeze ? [freezeText(freeze, downtime)] : []),
    ...section('Accepted:', acceptedLines(accepted)),
    ...(excluded.length > 0 ? [`Excluded by the plan: ${namesText(excluded)}`] : []),
    ...section(
      'Left behind:',
      leftBehind.filter(({ isExcluded }) => !isExcluded).map(({ kind, name }) => `${kind} ${name}`),
    ),
    ...section('Not proven:', remarks ?? notProven),
    ...section('Transformed:', transformation?.tables.map(tableText) ?? []),
    ...section(
      'Written by the transformation, but not created by it:',
      transformation?.otherTables.map(tableText) ?? [],
    ),
    ...section('Checks passed:', transformation?.checks.map(({ path }) => path) ?? []),
    ...(remarks ? [] : [origin]),
  ].join('\n');
};

/** Runs `work`. If it finds mismatches, prints them before the command fails. */
export const withMismatchReport = async <Result>(
  context: CliContext,
  { json }: { json?: boolean },
  work: () => Promise<Result>,
): Promise<Result> => {
  try {
    return await work();
  } catch (error) {
    if (error instanceof UnequalError)
      await writeOutput(context, json, { differences: error.found }, unequalText(error.found));
    throw error;
  }
};

/** `lastro migrate validate` */
export const validateCommand = async (
  context: CliContext,
  folder: string,
  options: RunOptions & { out?: string },
): Promise<void> => {
  const request = await requestOf(context, folder, options);
  await requireWritable(options.out);
  await withOpened(openMigration(context, options), async (deps) => {
    const keys = await installationKeys(deps.config, deps.pool);
    const { certificate, jws, remarks } = await withMismatchReport(context, options, () =>
      validateMigration({ ...deps, keys }, request),
    );
    if (options.out !== undefined) await writeOutputFile(options.out, `${jws}\n`);

    await writeOutput(context, options.json, { certificate, jws }, certificateText(certificate, { remarks }));
  });
};

const readGiven = (path: string): Promise<string> =>
  readTextFile(path).catch((error: NodeJS.ErrnoException) => {
    throw new ExpectedError(`Cannot read ${path}: ${error.message}`);
  });

/** `lastro migrate verify` */
export const verifyCommand = async (
  context: CliContext,
  file: string,
  { keys, json }: { keys?: string; json?: boolean },
): Promise<void> => {
  const jwks =
    keys === undefined
      ? publicJwks(await loadSigningKeys({ ...signingKeysFile(context.config()), createIfAbsent: false }))
      : parsePublicJwks(await readGiven(keys), keys);
  const certificate = await readCertificate(jwks, (await readGiven(file)).trim());
  if (typeof certificate === 'string')
    throw new ExpectedError(`${file} cannot be trusted: ${certificate}`, 1);
  await write(
    context.stdout,
    json ? `${JSON.stringify(certificate)}\n` : `${certificateText(certificate)}\n`,
  );
};
