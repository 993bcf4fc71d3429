import type { Pool } from 'pg';
import {
  areasOnLegalHold,
  copyPurger,
  eraseArchived,
  hasRemainingData,
  otherCopiesText,
} from '../../archive/archive.ts';
import { membersColumn, searchMembers } from '../../consorcio/consorcio.ts';
import { eraseFromLake, type LakeErasure, openConfiguredLake, withLakeDeps } from '../../lake/lake.ts';
import type { MandateErasure } from '../../mandates/mandates.ts';
import { eraseStoredMessages, type PersonsOrder } from '../../orders/orders.ts';
import {
  type CliContext,
  type RegisterCommands,
  withOpened,
  writeOutput,
} from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { openJournal } from '../../platform/journal/journal.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { idsOfPerson } from '../../platform/privacy/person-ids.ts';
import {
  type DatabaseFinding,
  identify,
  searchDatabase,
  searchStore,
} from '../../platform/privacy/search.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { removeEndedReportFiles, reportsThatMayContain } from '../../reports/reports.ts';
import { isCpf } from '../../shared/cpf-cnpj.ts';
import { plainDocument } from '../../shared/written/document.ts';
import { type Leftovers, leftoversOf, leftoversText } from '../erasure/outcome.ts';
import { erasePerson } from '../recovery/erasure.ts';

type EraseOptions = { client?: string; reference: string; dryRun?: boolean; json?: boolean };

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
    .requiredOption(
      '--reference <number>',
      'reference of the request in your register of data subject requests',
    )
    .option('--client <id>', "the person's client id in the archive (default: the CPF)")
    .option('--dry-run', 'show what would be erased and what must be retained, without changing anything')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro erase 52998224725 --reference LGPD-118 --dry-run
  lastro erase 52998224725 --client cli_01K… --reference LGPD-118
Exit codes: 0 only copies that expire by themselves remain, 1 other data remains (both are listed), 2 invalid usage.`,
    )
    .action((cpf: string, options: EraseOptions) => erase(context, plainDocument(cpf), options));
};

/**
 * Searches the consórcio database for the person. If it cannot be read, it is listed among the locations
 * where data may remain, so that the rest of the erasure's result is still reported.
 */
const searchConsorcio = (
  db: Pool,
  url: string | undefined,
  cpf: string,
): Promise<{ found: DatabaseFinding[]; unsearched: Leftovers['remaining'] }> =>
  searchMembers(db, url, cpf).then(
    (found) => ({ found, unsearched: [] }),
    () => {
      const why = 'the consórcio database could not be searched; check CONSORCIO_URL and erase again';
      return { found: [], unsearched: [{ place: `database ${membersColumn.table}`, rows: null, why }] };
    },
  );

const erase = async (context: CliContext, cpf: string, options: EraseOptions): Promise<void> => {
  const { client = cpf, reference, dryRun = false, json } = options;
  if (!isCpf(cpf)) throw new ExpectedError('expected a CPF: eleven digits with valid check digits');
  const config = context.config();
  const db = await context.postgres();
  await withOpened(openConfiguredLake({ config, pool: db }), async ({ lake }) => {
    const { store } = lake;
    const journal = openJournal(config, db, store);
    await requireCurrentDatabase(journal);
    // Erase from the archive first. That step is either refused entirely or can be completed by running the
    // command again.
    const archive = await eraseArchived(
      context,
      { client, mention: [cpf], reference, dryRun },
      reportsThatMayContain,
    );
    const at = new Date();
    const [by, heldAreas, person] = [localUser(), await areasOnLegalHold(db), await identify(db, cpf)];
    const personIds = await idsOfPerson(journal, cpf);
    const request = { cpf, personIds, reference, by, at, dryRun, heldAreas, reports: archive?.reports ?? [] };
    const { desk, ...others } = await erasePerson(journal, request);
    // Erase from the lake only after the erasure is in the recovery journal, so that a database restore
    // cannot partly undo it.
    const inLake = await withLakeDeps({ config, pool: db, lake }, (deps) => eraseFromLake(deps, request));
    if (!dryRun) {
      for (const { table: resource, rows, files } of inLake.erased)
        await recordAudit(db, { at, by, action: 'lake.erase', resource, detail: { reference, rows, files } });
      const prefixes = [
        await removeEndedReportFiles(db, store, at),
        await eraseStoredMessages(db, store, cpf),
      ];
      await copyPurger(config, store)(prefixes);
    }
    const { found, unsearched } = await searchConsorcio(db, config.CONSORCIO_URL, cpf);
    const database = [...(await searchDatabase(db, person, personIds)), ...found];
    const { remaining, expiring } = leftoversOf({
      ...{ dryRun, desk, mandates: others.mandates, isHeld: heldAreas.length > 0, database, lake: inLake },
      store: await searchStore(store, cpf),
    });
    const leftovers = { remaining: [...remaining, ...unsearched], expiring };
    const erased = desk.erased.map(({ orderId }) => orderId);
    const answer = {
      dryRun,
      desk: { erased, kept: desk.kept },
      archive,
      ...others,
      lake: inLake,
      database,
      ...leftovers,
    };
    await writeOutput(context, json, answer, textOf(answer));
    const kept = [desk.kept, others.mandates.kept, others.mandates.documents.kept, leftovers.remaining];
    if (kept.some(({ length }) => length > 0) || (archive && hasRemainingData(archive))) process.exitCode = 1;
  });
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

const textOf = ({
  dryRun,
  desk,
  archive,
  mandates,
  reports,
  lake,
  ...leftovers
}: Leftovers & {
  lake: LakeErasure;
  dryRun: boolean;
  desk: { erased: readonly string[]; kept: readonly PersonsOrder[] };
  archive: Awaited<ReturnType<typeof eraseArchived>>;
  mandates: MandateErasure;
  reports: readonly string[];
}): string =>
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
