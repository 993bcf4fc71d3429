import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { archivedOrdersTable } from '../../archive/archive.ts';
import { aroundDamage, damageOf, findDamagedTables, openConfiguredLake } from '../../lake/lake.ts';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { isLimitedToCustomers, type Principal } from '../../platform/http/auth.ts';
import type { FieldViolation } from '../../platform/http/problem.ts';
import { Problem } from '../../platform/http/problem.ts';
import { openJournal } from '../../platform/journal/journal.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { type Caller, purposeSchema, type ReportMaker, type ReportRequest } from '../../reports/reports.ts';
import { maskText } from '../../shared/mask.ts';
import { detailOf } from '../../shared/schema-violations.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { plainDocument } from '../../shared/written/document.ts';
import type { ArchivedRows, Search } from '../contract.ts';
import { requireLinks, withLakeAliases } from '../lake-aliases.ts';
import { lookUpPerson } from '../lookup.ts';
import { publicationRecipients, recipientsOfPerson } from '../recipients.ts';
import { findPerson } from '../stages.ts';
import { searchesDynamoDb, unreadOrdersText } from '../unarchived-orders.ts';
import { withPeriodsInForce } from '../wording.ts';
import { type ArchivedOrder, auditedResources, notRecorded, readsOf } from './readers.ts';
import { answerChecks, answerToDo } from './to-do.ts';

export type SubjectDeps = {
  readonly db: Pool;
  readonly config: Config;
  readonly maker: ReportMaker;
  readonly clock: () => Date;
  /** Returns a person's opaque id, which the audit trail stores instead of the CPF. */
  readonly idOf: (document: string) => string;
  readonly workFolder: () => Promise<string>;
};

const notesFor = (config: Config): string[] => [
  'archive.orders mask the documents of other people; archive.participantMetadata and participantEvents contain only entries of this person.',
  'issuedReports lists the reports that name the person. Reports on a whole area may include the person without naming them; their files are deleted after the retention period, and the requester and purpose stay in the audit trail.',
  'database, store and lake list every place in which `lastro erase` finds the person. lake[].records has up to 1,000 rows of the tables that declare whose rows they are, and of SQL models that copy such a CPF column; elsewhere the rows are only counted, because they may be about someone else.',
  'lake[].purposes are those for which unmasked access may be granted: by default, all. lake[].stated.purposes are those declared for the table.',
  'Not searched: the content of uploaded documents, backups, and names in the free text of the lake. Rows that have only the name or e-mail address are counted in `possibleRows`.',
  "Not searched: lake rows that have only a code of the person, such as a customer or account number, unless their table declares a link (`via`). `unsearched` lists their tables. The rows of `sharedCodes` are left out, because they may be somebody else's.",
  searchesDynamoDb(config)
    ? `archive also has the orders that are still in DynamoDB table ${config.LASTRO_ORDERS_TABLE}. Other tables are not searched.`
    : 'DynamoDB is not searched: neither orders that were never archived, nor copies of archived or erased ones.',
  'Credit decisions and batch scores are found if they were made by `customer`, or mention the CPF. Look up the others by the ids of the applications.',
  'database[].treatment says what an erasure would do to the column. The data is still there.',
  ...notRecorded.map((note) => `reads: ${note}`),
];

/**
 * Parses a subject access request.
 * @throws Problem `validation-failed`, which never echoes the input
 */
export const parseSubjectRequest = (body: unknown): { cpf: string; purpose: string } => {
  const given = typeof body === 'object' && body !== null ? (body as Record<string, unknown>) : {};
  const purpose = purposeSchema.safeParse(given.purpose);
  const violations: FieldViolation[] = (purpose.error?.issues ?? []).map((issue) => ({
    pointer: '/purpose',
    ...detailOf(issue),
  }));
  const cpf = typeof given.document === 'string' ? [plainDocument(given.document)].find(isCpf) : undefined;
  if (cpf === undefined)
    violations.push({
      pointer: '/document',
      code: 'cpf',
      message: 'expected a valid CPF: eleven digits with valid check digits',
    });
  if (cpf === undefined || !purpose.success)
    throw new Problem('validation-failed', 'The request is not valid; see violations.', { violations });
  return { cpf, purpose: purpose.data };
};

/**
 * Collects all data held on one person: orders, mandates, the archive, the lake, and reports issued about
 * them (LGPD, Lei 13.709/2018, art. 18, I, II and VII). The access is audited under the person's opaque id
 * before anything is read. A lake table that cannot be read is listed under `toDo`. If any other part
 * cannot be read the whole request fails, because omitting it would imply that no data exists there.
 */
export const subjectReport = async (
  deps: SubjectDeps,
  { principal, requestId, origin }: Caller,
  { cpf, purpose }: { cpf: string; purpose: string },
  signal: AbortSignal,
) => {
  checkWholeBank(principal);
  const at = deps.clock();
  const subject = deps.idOf(cpf);
  await recordAudit(deps.db, {
    at,
    by: principal.subject,
    action: 'report.subject_access',
    resource: subject,
    requestId,
    detail: { purpose: maskText(purpose), origin },
  });

  const { config, db } = deps;
  return withOpened(openConfiguredLake({ config, pool: db }), async ({ lake }) => {
    await requireLinks({ config, db, lake }).catch((error: unknown) => {
      throw error instanceof ExpectedError && origin === 'api'
        ? new Problem('conflict', error.message)
        : error;
    });
    const person = await lookUpPerson(openJournal(config, db, lake.store), { cpf, at });
    await findDamagedTables(lake);
    const { publications, ...holdings } = await aroundDamage(lake, async () =>
      findPerson({
        ...(await withLakeAliases({ config, db, lake }, person)),
        db,
        config,
        lake,
        archivedRows: damageOf(lake).has(archivedOrdersTable) ? noRows : archiveReader(deps, cpf, signal),
      }),
    );
    const resources = await auditedResources(db, person, holdings.archive.orders as ArchivedOrder[]);
    const tables = holdings.lake.map(({ table }) => table);
    const database = withPeriodsInForce(holdings.database, config);

    const about = { subject, purpose, generatedAt: at.toISOString() };
    return {
      ...about,
      ...holdings,
      database,
      recipients: [...recipientsOfPerson(holdings, config), ...publicationRecipients(publications)],
      reads: await readsOf(db, [...resources, ...tables]),
      toDo: answerToDo(holdings, config, await unreadOrdersText(db, config)),
      toCheck: answerChecks(holdings, config),
      notes: notesFor(config),
    };
  });
};

/** Looks a person up for a search of the audit trail. */
export const findAudited = async (
  deps: SubjectDeps,
  cpf: string,
): Promise<{ resources: string[]; notRecorded: string[] }> => {
  const { config, db } = deps;
  const person = await withOpened(openConfiguredStore(config), ({ store }) =>
    lookUpPerson(openJournal(config, db, store), { cpf, at: deps.clock() }),
  );
  const archived = await archiveReader(deps, cpf, AbortSignal.timeout(300_000))(
    'client-orders',
    'clientId',
    false,
  );

  return { resources: await auditedResources(db, person, archived.rows as ArchivedOrder[]), notRecorded };
};

const noRows: Search['archivedRows'] = async () => ({ rows: [], snapshotId: null });

const archiveReader =
  (deps: SubjectDeps, cpf: string, signal: AbortSignal): Search['archivedRows'] =>
  (kind, parameter, unmasked) =>
    archivedRows(deps, {
      request: { kind, parameters: { [parameter]: cpf }, format: 'ndjson', options: {} },
      unmasked,
      at: deps.clock(),
      signal,
    });

/** All data held on one person. Their own data is unmasked; other people's is masked. */
export type SubjectReport = Awaited<ReturnType<typeof subjectReport>>;

/**
 * Requires access to every area and client, because a partial result would wrongly imply that no data is held
 * elsewhere.
 * @throws Problem `forbidden`
 */
export const checkWholeBank = (principal: Principal): void => {
  if (!principal.areas.has('*') || isLimitedToCustomers(principal))
    throw new Problem(
      'forbidden',
      'This request covers all areas, so it requires a token for all areas (*).',
    );
};

/**
 * Size limit for archived rows held in memory, far above one person's orders. Anything larger must be
 * requested as a regular, streamed report.
 */
const maxBytes = 64 * 1024 * 1024;

/** Reads archived rows by producing a regular report, so that they are verified to be complete. */
const archivedRows = async (
  { maker, workFolder }: SubjectDeps,
  {
    request,
    unmasked,
    at: asOf,
    signal,
  }: { request: ReportRequest; unmasked: boolean; at: Date; signal: AbortSignal },
): Promise<ArchivedRows> => {
  await using folder = await mkdtempDisposable(join(await workFolder(), `${request.kind}-`));
  const viewer = { areas: 'all', clients: 'all', unmasked, scopes: ['admin'] } as const;
  const made = await maker.produce(
    { request, viewer, asOf, withoutDesk: true, withOutdated: true },
    { folder: folder.path, signal },
  );
  if (made.bytes > maxBytes)
    throw new Problem(
      'conflict',
      `The archived data exceeds ${maxBytes} bytes; request ${request.kind} as a report.`,
    );
  const lines = (await readFile(made.path, 'utf8')).split('\n').filter((line) => line !== '');
  const rows = lines.map((line): unknown => JSON.parse(line));
  return { rows, snapshotId: made.snapshotId, skipped: made.coverage.skipped };
};
