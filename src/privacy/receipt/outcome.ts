import { archivedOrdersTable } from '../../archive/archive.ts';
import type { Hold } from '../../platform/privacy/holds.ts';
import type { DatabaseFinding } from '../../platform/privacy/search.ts';
import { documentsPlace, isOwnCopy, unsettledTables } from '../leftovers.ts';
import type { ErasureResult } from '../result.ts';
import type { SummaryLine } from '../summary-line.ts';

/** A record that an erasure kept. `id` is an order's id, a company's CNPJ or a table's name, and never a person's. */
export type KeptRecord = {
  readonly place: 'desk' | 'archive' | 'dynamodb' | 'mandates' | 'lake';
  readonly id: string | null;
  /** `pending`: somebody must act first, as the output of `lastro erase` says. */
  readonly ground: 'legal_hold' | 'retention' | 'open' | 'in_office' | 'named_by_others' | 'pending';
  /** The day on which its retention period ends. */
  readonly until: string | null;
  readonly holds: readonly string[];
  /** For a SQL model: the tables from whose kept rows it is built. `ground` and `until` are theirs. */
  readonly derivedFrom?: readonly string[];
};

/** What a receipt says. It counts what was erased, and names only what stays. */
export type Outcome = {
  readonly erased: Readonly<
    Record<
      'orders' | 'archivedOrders' | 'mandateVersions' | 'documents' | 'emails' | 'reports' | 'lakeRows',
      number
    >
  >;
  /** The number of rows deleted or anonymised in each lake table. Absent in runs of release 0.7.0 and earlier. */
  readonly erasedByTable?: Readonly<Record<string, number>>;
  readonly kept: readonly KeptRecord[];
  /** Every column, table and folder that still has the person, and those among them that clear themselves. */
  readonly remaining: readonly string[];
  readonly expiring: readonly string[];
  /** The SQL models that are pending only until their next build, which takes them off `kept`. */
  readonly awaitedBuilds?: readonly string[];
  /** The processing activities that have data of the person which no erasure removes. */
  readonly activities: readonly string[];
  /** The activities whose free text, such as a saved query, a legal hold kept. Older receipts lack it. */
  readonly heldTexts?: readonly string[];
  /** The lake rows retained on a legal ground that their table declares. The erasure still counts as complete. */
  readonly keptOnGrounds?: ErasureResult['lake']['kept'];
  /** The description of each lake table in which rows were erased or retained, by table name. */
  readonly descriptions?: ErasureResult['lake']['descriptions'];
  readonly wereUnarchivedOrdersSearched?: boolean;
  /** What somebody must still do. Builds and refreshes take their lines off it. Absent in runs of 0.11.0 and earlier. */
  readonly toDo?: readonly SummaryLine[];
  /** The tables with rows that have only the person's name. They are not erased, and the receipt says so. */
  readonly namesakes?: readonly string[];
  /** The tables whose rows with the person's e-mail address or code the officer found to be somebody else's. */
  readonly notTheirs?: readonly string[];
};

const pendingRecord = (place: KeptRecord['place'], id: string): KeptRecord => ({
  place,
  id,
  ground: 'pending',
  until: null,
  holds: [],
});

type Keeping = { until: string | null; holds?: readonly string[]; possibleHolds?: readonly string[] };

const keptByLaw = (
  place: KeptRecord['place'],
  id: string,
  { until, holds = [], possibleHolds }: Keeping,
): KeptRecord =>
  possibleHolds
    ? pendingRecord(place, id)
    : { place, id, ground: holds.length > 0 ? 'legal_hold' : 'retention', until, holds };

const archiveRecords = ({ archive }: ErasureResult): KeptRecord[] => {
  if (!archive) return [];
  const retained = [...archive.retained, ...archive.retainedMentions];
  const unchanged = archive.mentions.filter(
    ({ orderId, outcome }) => outcome === 'kept' && !retained.some((order) => order.orderId === orderId),
  );

  return [
    ...retained.map((order) => keptByLaw('archive', order.orderId, order)),
    ...unchanged.map(({ orderId }) => pendingRecord('archive', orderId)),
    ...archive.ambiguous.map((orderId) => pendingRecord('archive', orderId)),
    ...archive.refs.map((name) => pendingRecord('archive', name)),
    ...archive.copies.map(({ orderId, kept }) =>
      kept ? keptByLaw('dynamodb', orderId, kept) : pendingRecord('dynamodb', orderId),
    ),
  ];
};

const isFreeText = ({ treatment }: DatabaseFinding): boolean =>
  treatment === 'redacted' || treatment === 'deleted';

const activitiesOf = (findings: readonly DatabaseFinding[]): string[] => [
  ...new Set(findings.map(({ activity }) => activity)),
];

/**
 * Returns the ids of the holds that keep all of a person's mandates, files and free text: those on the person, and the
 * broad ones if any such data remains.
 */
export const generalHolds = (holds: readonly Hold[], result: ErasureResult, cpf: string): string[] => {
  const hasSuchData =
    result.mandates.kept.length > 0 ||
    result.remaining.some(({ place }) => place === documentsPlace) ||
    result.database.some(isFreeText);

  return holds
    .filter(({ kind, subject, isBroad }) => (isBroad ? hasSuchData : kind === 'person' && subject === cpf))
    .map(({ id }) => id);
};

/** Lists the records that an erasure kept, each once. */
export const keptRecords = (result: ErasureResult, general: readonly string[]): KeptRecord[] => {
  const { desk, mandates, lake, remaining } = result;
  const tables = lake.remaining.filter(
    (each) =>
      !isOwnCopy(each, lake) &&
      each.table !== archivedOrdersTable &&
      remaining.some(({ place }) => place === `lake ${each.table}`),
  );

  const records: KeptRecord[] = [
    ...desk.kept.map(({ orderId, kept }): KeptRecord => {
      const until = (kept?.until ?? kept?.retainedUntil)?.toISOString().slice(0, 10) ?? null;
      return {
        place: 'desk',
        id: orderId,
        ground: kept?.ground ?? 'pending',
        until,
        holds: kept?.holds ?? [],
      };
    }),
    ...archiveRecords(result),
    ...unsettledTables(lake).map(({ table }) => pendingRecord('lake', table)),
    ...mandates.kept.map(({ record, ground, holds = [] }): KeptRecord => {
      const id = record === 'a person' ? null : record;
      return { place: 'mandates', id, ground, until: null, holds: [...new Set([...holds, ...general])] };
    }),
    ...tables.map(({ table, ground, until, holds = [], derivedFrom }): KeptRecord => {
      if (ground === 'shared') return { place: 'lake', id: table, ground: 'named_by_others', until, holds };

      const isLegal = ground === 'legal_hold' || ground === 'retention';
      return {
        place: 'lake',
        id: table,
        ground: isLegal ? ground : 'pending',
        until,
        holds,
        ...(derivedFrom && { derivedFrom }),
      };
    }),
  ];
  return [
    ...new Map(records.map((record) => [`${record.place} ${record.id} ${record.ground}`, record])).values(),
  ];
};

/** A legal hold, with the records that it kept from an erasure. */
export type KeptByHold = Pick<Hold, 'id' | 'kind' | 'reason' | 'since'> & {
  readonly kept: readonly Pick<KeptRecord, 'place' | 'id'>[];
};

/** Says what each hold kept. The `general` ones are always listed, since they also keep free text and mail. */
export const keptByHolds = (
  holds: readonly Hold[],
  records: readonly KeptRecord[],
  general: readonly string[],
): KeptByHold[] =>
  holds.flatMap(({ id, kind, reason, since }) => {
    const kept = records
      .filter((record) => record.holds.includes(id))
      .map((record) => ({ place: record.place, id: record.id }));
    return kept.length > 0 || general.includes(id) ? [{ id, kind, reason, since, kept }] : [];
  });

const awaitedBuilds = (lake: ErasureResult['lake']): string[] => {
  const unsettled = unsettledTables(lake).map(({ table }) => table);
  const pending = lake.remaining.filter(
    ({ ground }) => !['retention', 'legal_hold', 'shared'].includes(ground),
  );

  return [...Map.groupBy(pending, ({ table }) => table)]
    .filter(
      ([table, reasons]) => !unsettled.includes(table) && reasons.every(({ ground }) => ground === 'rebuild'),
    )
    .map(([table]) => table);
};

export const outcomeOf = (result: ErasureResult, kept: readonly KeptRecord[], isHeld: boolean): Outcome => {
  const { desk, archive, mandates, mail, reports, lake, database } = result;
  // A folder's name may have the CPF.
  const placesOf = (locations: readonly { place: string }[]): string[] => [
    ...new Set(locations.map(({ place }) => place.replace(/^(store [^/]+\/).*/, '$1'))),
  ];

  const namesakes = (lake.possibleRows ?? []).flatMap(({ table, withAddress }) =>
    withAddress ? [] : [table],
  );

  return {
    erased: {
      orders: desk.erased.length,
      archivedOrders: archive ? archive.erased + archive.anonymised : 0,
      mandateVersions: mandates.versions,
      documents: mandates.documents.removed,
      emails: mail.unsent + mail.sent,
      reports: reports.length,
      lakeRows: lake.erased.reduce((sum, { rows }) => sum + rows, 0),
    },
    erasedByTable: Object.fromEntries(
      lake.erased.flatMap(({ table, rows }) => (rows > 0 ? [[table, rows]] : [])),
    ),
    kept,
    awaitedBuilds: awaitedBuilds(lake),
    ...(lake.kept.length > 0 && { keptOnGrounds: lake.kept }),
    ...(namesakes.length > 0 && { namesakes }),
    ...(lake.notTheirs && { notTheirs: lake.notTheirs }),
    ...(lake.descriptions && { descriptions: lake.descriptions }),
    ...(result.wereUnarchivedOrdersSearched && { wereUnarchivedOrdersSearched: true }),
    remaining: placesOf(result.remaining),
    expiring: placesOf(result.expiring),
    activities: activitiesOf(database.filter(({ treatment }) => treatment === 'kept')),
    heldTexts: isHeld ? activitiesOf(database.filter(isFreeText)) : [],
  };
};
