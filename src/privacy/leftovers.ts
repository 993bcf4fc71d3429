import { archivedOrdersTable, hasRemainingData } from '../archive/archive.ts';
import { membersColumn } from '../consorcio/consorcio.ts';
import type { LakeErasure, LakeRemainder } from '../lake/lake.ts';
import type { OrderFiles } from '../orders/orders.ts';
import type { DatabaseFinding } from '../platform/privacy/search.ts';
import { plainCount } from '../shared/wording/counted.ts';
import type { Erased } from './stages.ts';
import { codeRowsText, possibleRowsText } from './unsearched-text.ts';

/** A location that contains the person's data: `database TABLE.COLUMN`, `lake TABLE`, `store PREFIX`, `DynamoDB table NAME` or `publication NAME`. */
type Location = { readonly place: string; readonly rows: number | null };

/**
 * Locations that still contain the person's data after an erasure. Retained orders and mandate records are
 * listed separately, by key.
 */
export type Leftovers = {
  /** Data that stays. `needsAction`: nothing entitles the bank to keep it. */
  readonly remaining: readonly (Location & { readonly why: string; readonly needsAction?: boolean })[];
  /** The person's data that remains after the erasure, but will be deleted automatically later. */
  readonly expiring: readonly (Location & { readonly when: string })[];
};

/** The results of an erasure's stages. In a dry run, `columns` and `store` were searched before any change. */
type Searched = Pick<Erased<'database'>, 'desk' | 'mandates'> & {
  readonly lake: Erased<'lake'>['lake']['tables'];
} & Pick<Erased<'lake'>, 'trainingKeys'> &
  Erased<'archive'> &
  Erased<'rest'> & {
    readonly dryRun: boolean;
    readonly isHeld: boolean;
    readonly broadHold?: string | undefined;
    readonly files: OrderFiles;
  };

const unsearchedMembers = {
  place: `database ${membersColumn.table}`,
  rows: null,
  why: 'the consórcio database could not be searched; check CONSORCIO_URL and erase again',
  needsAction: true,
};

/** Lists what is to do in the lake's tables, besides the rows that the erasure found and left. */
export const unsettledTables = (lake: LakeErasure): { table: string; why: string }[] => {
  const orOthers = (table: string): string => `If they are somebody else's, add --not-theirs ${table}`;

  return [
    ...lake.unsearched
      .filter(({ needsPath }) => needsPath)
      .map(({ table, declared }) => ({
        table,
        why: `it may still have the person, because the path of ${declared.join(' and ')} in its records is unknown. If the pipeline's SQL only renames it, run the pipeline once; otherwise declare it as that column's "field", and erase again`,
      })),
    ...(lake.unreadable ?? []).map(({ table, problem }) => ({
      table,
      why: `not searched, because ${problem}. Repair or drop the unreadable table and erase again, or erase the person with the engine that writes it`,
    })),
    ...(lake.possibleRows ?? [])
      .filter(({ withAddress }) => withAddress)
      .map((found) => ({
        table: found.table,
        why: `${possibleRowsText(found)}. Remove them in the source and with \`lastro table delete ${found.table} --where …\`, and repeat this command. ${orOthers(found.table)}`,
      })),
    ...(lake.codeRows ?? []).map((found) => ({
      table: found.table,
      why: `${codeRowsText(found)}. ${orOthers(found.table)}`,
    })),
  ];
};

export const documentsPlace = 'store mandates/documents/';

type Exports = Pick<LakeErasure, 'exported'>;

const decisionsTable = 'gold.decisoes_credito';

/** Whether the rows are Lastro's own copies of orders or credit decisions, which stay and go with those. */
export const isOwnCopy = ({ table, ground }: LakeRemainder, { exported }: Exports): boolean =>
  (exported.includes(table) || table === archivedOrdersTable || table === decisionsTable) &&
  ground !== 'pinned';

const keepingGrounds: readonly LakeRemainder['ground'][] = ['retention', 'legal_hold', 'shared', 'dropped'];

export const isLeftToDo = (remainder: LakeRemainder, lake: Exports): boolean =>
  !keepingGrounds.includes(remainder.ground) && !isOwnCopy(remainder, lake);

export const derivedText = (tables: readonly string[]): string =>
  `derived from the kept rows of ${tables.join(' and ')}`;

const retentionReason = ({ until, keptWith, derivedFrom, rows }: LakeRemainder): string => {
  const period = `retention period ${until ? `ends on ${until}` : 'has not begun (no date to count from)'}`;
  if (derivedFrom) return `${derivedText(derivedFrom)}, whose ${period}`;
  if (keptWith) return `linked to rows of ${keptWith.join(' or ')} whose ${period}`;
  return rows === 0 ? `it is built from rows whose ${period}` : `its ${period}`;
};

const undeclaredReason = (remainder: LakeRemainder, lake: Exports): string => {
  const { table, columns, rows } = remainder;
  if (rows === 0) return 'it is built from rows that no declaration lets Lastro erase';

  const found = columns.length > 0 ? `the CPF is in ${columns.join(', ')}` : 'it has a code of the person';
  if (!isOwnCopy(remainder, lake)) {
    return `${found}, and no declaration lets these rows be erased; if they may be, declare \`erase\` for the column that identifies the person (on a load, \`--personal COLUMN:delete\`), and erase again`;
  }
  if (table === decisionsTable) return `${found}, in credit decisions that were kept`;
  return `${found}, in ${table === archivedOrdersTable ? 'archived orders' : 'orders'} that were kept`;
};

const unpinAdvice = (ref: string | null): string => {
  const [, model, version] = /^modelo-(.+)-(\d+)$/.exec(ref ?? '') ?? [];
  return model ? `; run \`lastro model unpin ${model} ${version} --reason TEXT\`, and erase again` : '';
};

export const lakeReason = (remainder: LakeRemainder, lake: Exports): string => {
  const { ground, columns, until, ref, table, doubt } = remainder;

  return {
    undeclared: undeclaredReason(remainder, lake),
    undecided: `not erased: ${doubt}. Then erase again`,
    retention: retentionReason(remainder),
    shared: `the code in ${columns.join(', ')} also belongs to somebody else`,
    legal_hold: 'a legal hold',
    pinned: `the branch or tag ${ref} pins a snapshot, as a credit model does with its training data${unpinAdvice(ref)}`,
    rebuild: `it was built from erased rows; run its pipeline or consolidation, or its transform. If that was removed or renamed, run \`lastro table drop ${table}\``,
    source: `it is built from records in ${ref} that have the CPF; keep the CPF as a personal column that declares erase`,
    dropped: `the table was dropped, and its files stay for a restore until ${until}`,
    scored:
      'it has batch scores of the person; score the batch again without them, with --replace. If it is a query result with their pseudonym, replace it',
    deleted_rows: `a file still has deleted rows; run \`lastro table compact ${table}\``,
  }[ground];
};

/** Grounds on which the person is not in a table's current rows, and so not in a copy of them. */
const pastGrounds: readonly LakeRemainder['ground'][] = ['pinned', 'dropped', 'deleted_rows'];

const inPublications = (
  publications: Searched['publications'],
  inLake: readonly LakeRemainder[],
  lake: Exports,
): Leftovers['remaining'] =>
  publications.flatMap(({ name, isPending, tables }) => {
    const copied = inLake.filter(
      ({ table, ground }) => tables.includes(table) && !pastGrounds.includes(ground),
    );
    const location = { place: `publication ${name}`, rows: null };
    const command = `wait for a worker or run \`lastro publish refresh ${name}\`, which updates the receipt`;
    const remaining: Leftovers['remaining'][number][] = [];

    if (copied.some((each) => isLeftToDo(each, lake))) {
      const why = `its copy awaits a refresh; once the tables that it copies are done, ${command}`;
      remaining.push({ ...location, why, needsAction: true });
    } else if (isPending) {
      remaining.push({ ...location, why: `its copy awaits a refresh; ${command}`, needsAction: true });
    }

    if (copied.some((each) => !isLeftToDo(each, lake))) {
      remaining.push({ ...location, why: 'it copies rows that are kept, for as long as they are' });
    }
    return remaining;
  });

const trainingKeysPlace = 'database model_training_keys.key_hashes';

/** Monitoring removes the training keys that await a build. Those of a model without a champion need another erasure. */
const inUnmonitoredKeys = (awaiting: Searched['trainingKeys']): Leftovers['remaining'] => {
  const tables = new Set(awaiting.flatMap(({ isMonitored, tables }) => (isMonitored ? [] : tables)));
  if (tables.size === 0) return [];

  const why = `a credit model's training keys may include the person's; erase again after the next build of ${[...tables].join(' and ')}`;
  return [{ place: trainingKeysPlace, rows: null, why, needsAction: true }];
};

/** Classifies the search results into data that remains and data that will expire. */
export const leftoversOf = ({
  dryRun,
  isHeld,
  broadHold,
  archive,
  desk,
  files,
  mandates,
  columns: { found: database, wereMembersSearched },
  store,
  replicas,
  lake,
  publications,
  trainingKeys,
}: Searched): Leftovers => {
  const placeOf = ({ table, column, rows }: DatabaseFinding): Location => ({
    place: `database ${table}.${column}`,
    rows,
  });
  // Whether a finding in the database is reported as remaining data. A dry run lists retained orders and
  // mandate records separately by key, so their rows are not repeated here.
  const stays = ({ treatment }: DatabaseFinding): boolean =>
    treatment !== 'expires' && (!dryRun || treatment === 'kept' || (isHeld && treatment !== 'erased'));
  const hasKeptRecords =
    isHeld ||
    database.some(({ table }) => table === 'decisoes_credito') ||
    (archive !== null && hasRemainingData(archive)) ||
    [desk.kept, mandates.kept, mandates.documents.kept].some(({ length }) => length > 0);
  const isExported = ({ table, ground }: LakeRemainder): boolean =>
    lake.exported.includes(table) && ground !== 'pinned' && desk.kept.length === 0;
  const inLake = lake.remaining.filter(
    (each) => !isExported(each) && !(dryRun && each.table === archivedOrdersTable),
  );
  const hasExports = desk.erased.length > 0 || lake.remaining.some(isExported);
  const decisions = database.filter(
    ({ table, column }) => table === 'decisoes_credito' && column === 'pessoa_id',
  );
  const expires = (place: string, when: string) => ({ place, rows: null, when });
  const hasFiles = mandates.documents.removed + files.released > 0;
  const keptFiles = [
    hasFiles && broadHold !== undefined && `the broad hold on ${broadHold} keeps the files of erased orders`,
    files.shared > 0 && 'another order or a mandate has the same signed file as an erased order or entry',
  ].filter((why) => why !== false);
  return {
    remaining: [
      ...database.filter(stays).map((found) => ({
        ...placeOf(found),
        why: `${found.ground}. Retention: ${found.retention}`,
        ...(found.treatment !== 'kept' && !hasKeptRecords && { needsAction: true }),
      })),
      ...inLake.map((each) => ({
        place: `lake ${each.table}`,
        rows: each.rows || null,
        why: lakeReason(each, lake),
        ...(isLeftToDo(each, lake) && { needsAction: true }),
      })),
      ...unsettledTables(lake).map(({ table, why }) => ({
        place: `lake ${table}`,
        rows: null,
        why,
        needsAction: true,
      })),
      ...decisions.map(({ rows }) => ({
        place: `lake ${decisionsTable}`,
        rows,
        why: 'a copy of the credit decisions, which goes when they do',
      })),
      ...inPublications(publications, inLake, lake),
      ...inUnmonitoredKeys(trainingKeys),
      ...store.map(({ folder, retention }) => ({
        place: `store ${folder}`,
        rows: null,
        why: `Retention: ${retention}`,
      })),
      ...(replicas ? [{ place: 'store replicas', rows: null, why: replicas, needsAction: true }] : []),
      ...keptFiles.map((why) => ({ place: documentsPlace, rows: null, why })),
      ...(wereMembersSearched ? [] : [unsearchedMembers]),
    ],
    expiring: [
      ...database
        .filter(({ treatment }) => treatment === 'expires')
        .map((found) => ({ ...placeOf(found), when: `after ${found.retention}` })),
      ...lake.expiring.map((table) => expires(`lake ${table}`, 'replaced files, after BACKUP_KEEP_DAYS')),
      ...lake.inSnapshots.map((table) =>
        expires(`lake ${table}`, 'with its earlier snapshots; until then a rollback brings the person back'),
      ),
      ...(hasExports
        ? lake.exported.map((table) =>
            expires(`lake ${table}`, 'current rows within a minute, then with the older snapshots'),
          )
        : []),
      ...(trainingKeys.some(({ isMonitored }) => isMonitored)
        ? [expires(trainingKeysPlace, "at the credit model's next monitoring")]
        : []),
      ...(hasFiles && !broadHold ? [expires(documentsPlace, 'after a day')] : []),
    ],
  };
};

const rowsText = (rows: number | null): string => (rows === null ? '' : ` (${plainCount(rows, 'row')})`);

/** One line for each time at which copies expire. */
export const expiringText = ({ expiring }: Leftovers): string[] =>
  [...Map.groupBy(expiring, ({ when }) => when)].map(
    ([when, same]) =>
      `expires: ${same.map(({ place, rows }) => `${place}${rowsText(rows)}`).join(', ')}: ${when}`,
  );
