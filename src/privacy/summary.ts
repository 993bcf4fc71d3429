/** Sorts an erasure's result into what was erased, what is kept, and what somebody must still do. */

import { ambiguousText } from '../archive/archive.ts';
import type { LakeRemainder } from '../lake/lake.ts';
import { counted } from '../shared/wording/counted.ts';
import { derivedText, isLeftToDo, lakeReason, unsettledTables } from './leftovers.ts';
import { type KeptByHold, keptRecords } from './receipt/outcome.ts';
import type { ErasureResult } from './result.ts';
import type { SummaryLine } from './summary-line.ts';

/** Each list has at most one line for a place. */
export type Summary = Readonly<Record<'erased' | 'kept' | 'toDo', readonly SummaryLine[]>>;

type Entry = readonly [heading: keyof Summary, place: string, text: string];

type Erasure = ErasureResult & { readonly holds: readonly KeptByHold[] };

const orderGrounds = {
  open: 'it is not decided yet; cancel it first',
  legal_hold: 'it is under a legal hold',
  retention: 'the legal retention period of its evidence (LGPD, art. 16, I)',
} as const;

const mandateGrounds = {
  in_office: 'the person is in office; end their term first',
  named_by_others: 'a rule, an instrument or another entry names the person; change it first',
  legal_hold: 'it is under a legal hold, or a held order cites it',
} as const;

const untilText = (day: string | null | undefined): string => (day ? `, until ${day}` : '');

const holdName = ({ id, kind, reason }: KeptByHold): string => `hold ${id} (${kind}; ${reason})`;

/** Names the legal holds that keep a record, as a suffix to its reason. */
const holdsText = ({ holds }: Erasure, place: string, id: string | null): string =>
  holds
    .filter(({ kept }) => kept.some((record) => record.place === place && record.id === id))
    .map((hold) => `; ${holdName(hold)}`)
    .join('');

function* inDesk(erasure: Erasure): Generator<Entry> {
  const { erased, kept: orders } = erasure.desk;
  if (erased.length > 0) yield ['erased', 'desk', `${counted(erased.length, 'order')}: ${erased.join(', ')}`];

  for (const { orderId, areaId, kept } of orders) {
    if (!kept) continue;

    const reason = orderGrounds[kept.ground] + untilText(kept.until?.toISOString().slice(0, 10));
    yield ['kept', `order ${orderId} (${areaId})`, reason + holdsText(erasure, 'desk', orderId)];
  }
}

function* inArchive(erasure: Erasure): Generator<Entry> {
  if (erasure.archive === null) return;

  const { found, erased, anonymised, retained, retainedMentions, refs, ambiguous } = erasure.archive;
  const going = found.filter(({ orderId }) => !retained.some((kept) => kept.orderId === orderId));
  if (erasure.dryRun && going.length > 0) {
    yield ['erased', 'archive', `${counted(going.length, 'order')} to erase or anonymise`];
  } else if (erased + anonymised > 0) {
    yield ['erased', 'archive', `${counted(erased, 'order')} erased, ${anonymised} anonymised`];
  }

  const { undecided = [], kept = [] } = Object.groupBy(
    [...retained, ...retainedMentions],
    ({ possibleHolds }) => (possibleHolds ? 'undecided' : 'kept'),
  );
  const undecidedIds = new Set(undecided.map(({ orderId }) => orderId));
  if (undecided[0]) {
    yield ['toDo', 'archive', `not erased in ${[...undecidedIds].join(', ')}: ${undecided[0].ground}`];
  }

  for (const { orderId, areaId, ground, until } of kept) {
    const reason = ground + untilText(until) + holdsText(erasure, 'archive', orderId);
    yield ['kept', `archived order ${orderId} (${areaId})`, reason];
  }

  if (ambiguous.length > 0) yield ['toDo', 'archive', ambiguousText(ambiguous)];

  for (const { place, id, ground } of keptRecords(erasure, [])) {
    if (
      place !== 'archive' ||
      ground !== 'pending' ||
      id === null ||
      ambiguous.includes(id) ||
      undecidedIds.has(id)
    )
      continue;

    yield refs.includes(id)
      ? ['toDo', 'archive', `the branch or tag ${id} keeps older snapshots; drop it and erase again`]
      : ['toDo', `archived order ${id}`, 'it has a mention of the person that could not be replaced'];
  }
}

function* inDynamoDb(erasure: Erasure): Generator<Entry> {
  const byDuty = Map.groupBy(erasure.archive?.copies ?? [], ({ table, kept, error }) =>
    JSON.stringify([table, kept, error]),
  );

  for (const same of byDuty.values()) {
    const { orderId = null, table, kept, error } = same[0] ?? {};
    const place = `DynamoDB table ${table}`;
    const ids = same.map((copy) => copy.orderId).join(', ');

    if (error) {
      yield ['toDo', place, `it may also have ${ids}; erase again once it can be read: ${error}`];
    } else if (kept?.possibleHolds) {
      yield ['toDo', place, `the order service must keep ${ids} while a legal hold may cover them`];
    } else if (kept) {
      const reason =
        kept.holds.length > 0 ? 'under the legal hold' : `for the retention period${untilText(kept.until)}`;
      yield [
        'kept',
        place,
        `the order service must keep ${ids} ${reason}${holdsText(erasure, 'dynamodb', orderId)}`,
      ];
    } else {
      yield ['toDo', place, `the order service must erase ${ids}`];
    }
  }
}

function* inMandates(erasure: Erasure): Generator<Entry> {
  const { versions, kept, documents } = erasure.mandates;
  if (versions > 0) {
    yield [
      'erased',
      'mandates',
      `the person in ${counted(versions, 'version or change', 'versions and changes')}`,
    ];
  }

  for (const { record, ground } of kept) {
    const holds = holdsText(erasure, 'mandates', record === 'a person' ? null : record);
    yield ['kept', `mandate of ${record}`, mandateGrounds[ground] + holds];
  }
  for (const { company, sha256 } of documents.kept) {
    yield ['kept', `document ${sha256} of ${company}`, 'something else cites it'];
  }
}

function* inTexts({ mail, reports, texts }: Erasure): Generator<Entry> {
  const mails = mail.sent + mail.unsent;
  if (mails > 0) yield ['erased', 'mail', `${counted(mails, 'e-mail')}, ${mail.unsent} of them unsent`];
  if (reports.length > 0) yield ['erased', 'reports', counted(reports.length, 'file')];

  for (const { kind, id, owner, change } of texts.work) {
    const outcome =
      change === 'deleted' ? 'deleted, since it is about the person' : "the person's data replaced";
    yield ['erased', `${kind} ${id} of ${owner}`, outcome];
  }
  for (const { table, column, rows, change } of texts.columns) {
    yield ['erased', `database ${table}`, `${column} ${change} in ${counted(rows, 'row')}`];
  }
}

const remainderText = (erasure: Erasure, remainder: LakeRemainder): string => {
  const { table, rows, ground } = remainder;
  const count = rows > 0 && ground !== 'rebuild' ? `${counted(rows, 'row')}, ` : '';
  const holds = ground === 'legal_hold' ? holdsText(erasure, 'lake', table) : '';
  return count + lakeReason(remainder, erasure.lake) + holds;
};

function* inLake(erasure: Erasure): Generator<Entry> {
  const { lake, finalLoads, remaining, dryRun } = erasure;

  for (const { table, rows, files } of lake.erased) {
    yield ['erased', table, `${counted(rows, 'row')} in ${counted(files, 'file')}`];
  }
  for (const { table, runIds } of finalLoads) {
    yield [
      'erased',
      table,
      `${counted(runIds.length, 'load')} ${dryRun ? 'could' : 'can'} no longer be undone`,
    ];
  }

  for (const each of lake.remaining) {
    const why = lakeReason(each, lake);
    const stays = remaining.some((listed) => listed.place === `lake ${each.table}` && listed.why === why);
    if (!stays || each.ground === 'shared') continue;

    yield [isLeftToDo(each, lake) ? 'toDo' : 'kept', each.table, remainderText(erasure, each)];
  }
  for (const { table, why } of unsettledTables(lake)) yield ['toDo', table, why];
  for (const { table, column, code, rows } of lake.sharedCodes) {
    yield [
      'kept',
      table,
      `${counted(rows, 'row')}, shared code: ${column} ${code} also belongs to somebody else`,
    ];
  }
  for (const { table, rows, ground, derivedFrom } of lake.kept) {
    const count = rows > 0 ? `${counted(rows, 'row')}, ` : '';
    yield ['kept', table, count + (derivedFrom ? `${derivedText(derivedFrom)} (${ground})` : ground)];
  }
}

function* elsewhere({ remaining, lake, holds }: Erasure): Generator<Entry> {
  const { columns = [], others = [] } = Object.groupBy(remaining, ({ place }) =>
    place.startsWith('database ') ? 'columns' : 'others',
  );

  // One kept order is in many columns, so those with the same reason share a line.
  for (const same of Map.groupBy(columns, ({ why, needsAction }) => `${needsAction} ${why}`).values()) {
    const { why = '', needsAction } = same[0] ?? {};
    const names = same.map(({ place }) => place.slice('database '.length));
    yield [needsAction ? 'toDo' : 'kept', `database ${names.join(', ')}`, why];
  }

  for (const { place, why, needsAction } of others) {
    const isListed = lake.remaining.some((each) => place === `lake ${each.table}`);
    if (!isListed) yield [needsAction ? 'toDo' : 'kept', place.replace(/^lake /, ''), why];
  }

  for (const hold of holds.filter(({ kept }) => kept.length === 0)) {
    yield ['kept', 'everything else that names the person', holdName(hold)];
  }
}

export const summariseErasure = (erasure: Erasure): Summary => {
  const entries = [inDesk, inArchive, inDynamoDb, inMandates, inTexts, inLake, elsewhere].flatMap((list) => [
    ...list(erasure),
  ]);

  const linesUnder = (wanted: keyof Summary): SummaryLine[] => {
    const listed = entries.filter(([heading]) => heading === wanted);
    return [...Map.groupBy(listed, ([, place]) => place)].map(([place, same]) => ({
      place,
      text: [...new Set(same.map(([, , text]) => text))].join('; '),
    }));
  };
  return { erased: linesUnder('erased'), kept: linesUnder('kept'), toDo: linesUnder('toDo') };
};
