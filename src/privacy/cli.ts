import { hasRemainingData, otherCopiesText } from '../archive/archive.ts';
import { openConfiguredLake } from '../lake/lake.ts';
import type { PersonsOrder } from '../orders/orders.ts';
import { type CliContext, type RegisterCommands, withOpened, writeOutput } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/cli/errors.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import { localUser } from '../platform/cli/local-user.ts';
import { isCpf } from '../shared/cpf-cnpj.ts';
import { plainDocument } from '../shared/written/document.ts';
import { erasePerson, type PersonErased } from './erase.ts';
import { leftoversText } from './leftovers.ts';

type EraseOptions = { client?: string; reference?: string; dryRun?: boolean; json?: boolean };

/**
 * `lastro erase`: erases one person's data wherever the catalogue of personal data allows it, and lists the
 * data that remains.
 */
export const register: RegisterCommands = (program, context) => {
  program
    .command('erase')
    .description(
      'erase a person from the desk, mandates, the archive, reports and the lake (LGPD, art. 18, VI)',
    )
    .argument('<cpf>', 'CPF of the person')
    .option(
      '--reference <number>',
      'reference of the request in your register of data subject requests; required unless --dry-run',
    )
    .option('--client <id>', "the person's client id in the archive (default: the CPF)")
    .option('--dry-run', 'show what would be erased and what must be retained, without changing anything')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro erase 52998224725 --dry-run
  lastro erase 52998224725 --client cli_01K… --reference LGPD-118
Exit codes: 0 only copies that expire by themselves remain, 1 other data remains (both are listed), 2 invalid usage.`,
    )
    .action((cpf: string, options: EraseOptions) => erase(context, plainDocument(cpf), options));
};

const erase = async (context: CliContext, cpf: string, options: EraseOptions): Promise<void> => {
  const { client = cpf, reference = '', dryRun = false, json } = options;
  if (options.reference === undefined && !dryRun)
    throw new ExpectedError("required option '--reference <number>' not specified");
  if (!isCpf(cpf)) throw new ExpectedError('expected a CPF: eleven digits with valid check digits');

  const opening = openConfiguredLake({ config: context.config(), pool: await context.postgres() });
  const erased = await withOpened(opening, ({ lake }) =>
    erasePerson(context, lake, { cpf, client, reference, by: localUser(), dryRun }),
  );
  await writeOutput(context, json, erased, textOf(erased));

  const { desk, mandates, remaining, archive } = erased;
  const kept = [desk.kept, mandates.kept, mandates.documents.kept, remaining];
  if (kept.some(({ length }) => length > 0) || (archive && hasRemainingData(archive))) process.exitCode = 1;
};

const grounds = {
  open: 'it is not decided yet; cancel it first',
  legal_hold: 'its area is under a legal hold',
  retention: 'the legal retention period of its evidence (LGPD, art. 16, I)',
} as const;

const mandateGrounds = {
  in_office: 'the person is in office; end their term first',
  named_by_others: 'a rule, an instrument or another entry names the person; change it first',
  legal_hold: 'an area is under a legal hold',
} as const;

const keptText = ({ orderId, areaId, kept }: PersonsOrder): string =>
  `  ${orderId} (${areaId}) is retained${kept?.until ? ` until ${kept.until.toISOString().slice(0, 10)}` : ''}: ${kept ? grounds[kept.ground] : ''}`;

const textOf = ({ dryRun, desk, archive, mandates, reports, lake, ...leftovers }: PersonErased): string =>
  [
    `desk: ${desk.erased.length} orders ${dryRun ? 'would be ' : ''}erased, ${desk.kept.length} kept`,
    ...desk.kept.map(keptText),
    archive === null
      ? 'archive: nothing was archived yet'
      : `archive: ${archive.found.length} orders found, ${archive.erased} erased, ${archive.anonymised} anonymised, ${archive.retained.length} must be kept`,
    ...(archive?.retained ?? []).map(
      ({ orderId, areaId, ground, until }) =>
        `  ${orderId} (${areaId}) is retained${until === null ? '' : ` until ${until}`}: ${ground}`,
    ),
    ...(archive?.refs ?? []).map(
      (name) => `  the branch or tag ${name} keeps older snapshots; drop it and erase again`,
    ),
    ...(archive ? otherCopiesText(archive) : []),
    `mandates: ${dryRun ? 'would be ' : ''}removed from ${mandates.versions} versions and changes, kept in ${mandates.kept.length} records`,
    ...mandates.kept.map(({ record, ground }) => `  ${record}: ${mandateGrounds[ground]}`),
    ...mandates.documents.kept.map(
      ({ company, sha256 }) => `  the document ${sha256} of ${company} is kept: something else cites it`,
    ),
    `reports: ${reports.length} files ${dryRun ? 'would be deleted' : 'deleted'}`,
    `lake: ${dryRun ? 'would be ' : ''}erased from ${lake.erased.length} tables`,
    ...lake.erased.map(({ table, rows, files }) => `  ${table}: ${rows} rows in ${files} files`),
    ...leftoversText(leftovers),
    'database backups and older snapshots of the lake keep the person until they expire; see docs/desk/erasure.md',
  ].join('\n');
