/**
 * The step that every writer of the lake and of mandates passes. It decides what becomes of an erased person's record
 * that arrives again, and reports it to the operator and to the data protection officer.
 */
import { defineNotice, distinctNotices, type Notice } from '../../shared/notice.ts';
import { sumOf } from '../../shared/sum.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { openOnce } from '../concurrency.ts';
import type { Db } from '../postgres/pool.ts';
import { namesPlace } from './erased-names.ts';
import { type PersonCode, rememberCodes } from './person-codes.ts';
import {
  type ErasedPeople,
  type ErasedPerson,
  type Identities,
  readErasedPeople,
  type Suppression,
  type SuppressionDeps,
  type Treatment,
} from './suppressions.ts';

/**
 * - `left_out`, `anonymised`: an erased record was treated as the erasure treated it.
 * - `stored`: another record of the person was stored.
 * - `unchecked`: the writer lacked the suppression's key, or had started before it.
 */
export const returnOutcomes = ['left_out', 'anonymised', 'stored', 'unchecked'] as const;
export type ReturnOutcome = (typeof returnOutcomes)[number];

type Request = Pick<Suppression, 'id' | 'reference'>;

/** The value of `deferredBy` for a record that is within its retention period. */
export const byRetention = 'retention';

/** What the erasure did with a record; `new` if it never saw it. */
export type Verdict = {
  readonly treatment: Treatment | 'new';
  readonly suppression: Request & Partial<Pick<Suppression, 'isBlocked'>>;
  /** The erasure had to keep every record that it found. */
  readonly isDeferred?: boolean;
  /** Set if an erased person's record must be stored intact: the id of the legal hold, or `byRetention`. */
  readonly deferredBy?: string | undefined;
  /** The erasure that found this record has ceased to apply, but a newer erasure of the same person is in force. */
  readonly isErasedAgain?: boolean;
  /** The record is new, and is left out or anonymised only because the person was erased with `--block`. */
  readonly isByBlock?: boolean;
  /** A running suppression has erased records of the person from this place. */
  readonly wasErasedHere?: boolean;
  /** The record is new, and is left out or anonymised because its table had the person and has no other key. */
  readonly isByTable?: boolean;
  /** The record was erased, but is stored again because that erasure has ceased to apply to writes. */
  readonly isAfterEnd?: boolean;
  /**
   * Set for a new record of an erased person who became a customer again (`suppression --unblock`). The value is
   * `old_code` if the record uses a code, such as a customer number, from before the erasure.
   */
  readonly afterUnblock?: 'unblocked' | 'old_code' | undefined;
  /** The record was already counted for another erased person. */
  readonly isRepeat?: boolean;
};

export type Judge = (person: ErasedPerson, identities: Identities) => Verdict;

/** One write. Open it before reading the input, and call `record` in the transaction that commits. */
export type Screening = ErasedPeople & {
  /** Whether there is nobody to look for. */
  readonly isIdle: boolean;
  /** Reads all erased people, including those whose suppression has ended. */
  readonly withEnded: () => Promise<ErasedPeople>;
  /** Notes who owns an erased person's code, such as a customer number. The note is stored when `record` is called. */
  readonly noteCode: (suppression: Suppression, code: PersonCode) => void;
  /**
   * Adds a warning that a person erased with `--block` has a new code, such as a customer number, in the column
   * `target`. Other tables may have stored rows with that code before it was known to be theirs.
   */
  readonly noteBlockedCode: (suppression: Suppression, target: string) => void;
  /** Reads what the erasures did in a place. `original` is the table whose rejected rows it holds. */
  readonly judgeIn: (place: string, original?: string) => Promise<Judge>;
  /** Counts a record on which the writer has acted. */
  readonly count: (place: string, verdict: Verdict) => void;
  readonly notices: () => Notice[];
  /** The references under which records were left out or anonymised. */
  readonly appliedReferences: () => string[];
  /**
   * Stores the counts for the officer, and returns the notices. `place` is the write's target. With `isTotal`, the
   * counts are of all its stored records, which an earlier count may include already.
   */
  readonly record: (tx: Db, place: string, options?: { isTotal: boolean }) => Promise<Notice[]>;
};

type Tally = Request &
  Pick<
    Verdict,
    'isDeferred' | 'deferredBy' | 'isByBlock' | 'isByTable' | 'isAfterEnd' | 'isRepeat' | 'afterUnblock'
  > & {
    readonly isBlocked?: boolean;
    readonly place: string;
    readonly outcome: ReturnOutcome;
    records: number;
  };

const outcomes = { delete: 'left_out', anonymise: 'anonymised', new: 'stored' } as const;

const readJudge = async (db: Db | undefined, place: string, original: string): Promise<Judge> => {
  const batches = await db?.query<{ id: string; treatment: Treatment; hashes: string[]; name: string }>(
    `SELECT suppression_id AS id, treatment, hashes, coalesce(hashed_in, place) AS name FROM erased_records
     WHERE place = $1 ORDER BY remembered_at`,
    [place],
  );
  const treatments = new Map<string, Treatment>();
  for (const { id, treatment, hashes } of batches?.rows ?? [])
    for (const hash of hashes) treatments.set(`${id} ${hash}`, treatment);
  // A hash includes the name that the table had then. A later erasure overrides an earlier one.
  const names = [...new Set(batches?.rows.map(({ name }) => name).reverse())];

  const keptAll = await db?.query<{ id: string }>(
    `SELECT suppression_id AS id FROM erased_records WHERE place <> $1 GROUP BY 1 HAVING bool_and(treatment = 'keep')`,
    [namesPlace],
  );
  const deferred = new Set(keptAll?.rows.map(({ id }) => id));

  const erasing = await db?.query<{ id: string }>(
    `SELECT DISTINCT suppression_id AS id FROM erased_records WHERE place IN ($1, $2) AND treatment <> 'keep'`,
    [place, original],
  );
  const erasedHere = new Set(erasing?.rows.map(({ id }) => id));

  return ({ suppressions }, identities) => {
    for (const suppression of suppressions)
      for (const identity of identities) {
        const treatment = names
          .map((name) => treatments.get(`${suppression.id} ${suppression.hashOf(`${name} ${identity}`)}`))
          .find(Boolean);
        if (!treatment) continue;

        if (!suppression.hasEnded) return { treatment, suppression };
        return suppressions[0].hasEnded
          ? { treatment: 'new', suppression, isAfterEnd: true }
          : { treatment, suppression: suppressions[0], isErasedAgain: true };
      }

    // The record is new and none of the person's erasures is still in force. `keep` stores it without a warning.
    if (suppressions[0].hasEnded) return { treatment: 'keep', suppression: suppressions[0] };
    return {
      treatment: 'new',
      suppression: suppressions[0],
      isDeferred: suppressions.every(({ id, hasEnded }) => hasEnded || deferred.has(id)),
      wasErasedHere: suppressions.some(({ id, hasEnded }) => !hasEnded && erasedHere.has(id)),
    };
  };
};

const maxReferences = 10;

const referencesOf = (requests: readonly Request[]): string[] =>
  [...new Set(requests.map(({ reference }) => reference))].sort();

/** Lists the first few references. */
export const showReferences = (all: readonly string[]): string => {
  const more = all.length > maxReferences ? ` and ${all.length - maxReferences} more` : '';
  return `${all.slice(0, maxReferences).join(', ')}${more}`;
};

const eraseAgain = 'repeat `lastro erase CPF --reference REFERENCE`';

type NoticeKind =
  | ReturnOutcome
  | 'deferred'
  | 'kept_out'
  | 'blocked'
  | 'blocked_anonymised'
  | 'despite_block'
  | 'after_end'
  | 'unblocked'
  | 'old_code';

const noticeKindOf = ({
  place,
  outcome,
  isBlocked,
  isDeferred,
  deferredBy,
  isByBlock,
  isByTable,
  isAfterEnd,
  afterUnblock,
}: Tally): NoticeKind => {
  if (deferredBy) return 'deferred';
  if (isAfterEnd) return 'after_end';
  if (afterUnblock) return afterUnblock;
  if (isByBlock) return outcome === 'anonymised' ? 'blocked_anonymised' : 'blocked';
  if (isByTable && outcome === 'left_out') return 'kept_out';
  if (isDeferred) return 'deferred';
  return outcome === 'stored' && isBlocked && place !== 'mandates' ? 'despite_block' : outcome;
};

const wording: Record<NoticeKind, (records: string, references: string) => string> = {
  kept_out: (records, references) =>
    `${records} left out, as the person was erased from this table (${references}): if they are a customer again, run \`lastro suppression REFERENCE --unblock\``,
  blocked: (records, references) => `${records} left out, as the person is blocked (${references})`,
  blocked_anonymised: (records, references) =>
    `${records} anonymised, as the person is blocked (${references}); undeclared columns, and a shortened or unknown name in a text, are unchanged`,
  despite_block: (records, references) =>
    `${records} of people who were erased (${references}) accepted as new, although they are blocked: a block acts only on a CPF or code in a column that declares erase. If the records are theirs, declare that column, with --personal or in the table's definition (docs/desk/erasure.md), and then ${eraseAgain}`,
  unblocked: (records, references) =>
    `${records} accepted as new, as the person was unblocked (${references})`,
  old_code: (records, references) =>
    `${records} with a code from before the erasure (${references}) accepted, as the person was unblocked: if the source still sends the erased relationship, remove it there, and here with \`lastro table delete\``,
  after_end: (records, references) =>
    `${records} erased before (${references}) stored again, because the suppression has ended`,
  left_out: (records, references) => `${records} left out, as erased before (${references})`,
  anonymised: (records, references) => `${records} anonymised, as erased before (${references})`,
  stored: (records, references) =>
    `${records} of people who were erased (${references}) accepted as new: if they have not come back, ${eraseAgain}`,
  deferred: (records, references) =>
    `${records} of people whose erasure is deferred (${references}) accepted: once their data need not be kept, ${eraseAgain}`,
  unchecked: (_, references) => `an erasure (${references}) began during this write: ${eraseAgain}`,
};

const erasureKeyMissingNotice = defineNotice({
  code: 'platform.erasure_key_missing',
  harmlessBecause:
    'It needs a key that the operator replaced without listing it, and the write is recorded as unchecked for the privacy officer.',
  message: ({ references }: { references: readonly string[] }) =>
    `cannot recognise people who were erased (${showReferences(references)}): set PERSON_ID_KEY, and list its earlier values in PREVIOUS_PERSON_ID_KEYS`,
});

export const missingKeyNotices = (unreadable: readonly Request[]): Notice[] =>
  unreadable.length === 0 ? [] : [erasureKeyMissingNotice({ references: referencesOf(unreadable) })];

const erasedRecordsNotice = defineNotice({
  code: 'platform.erased_records',
  harmlessBecause:
    'Each record was treated as its erasure requires, and the counts are stored for the privacy officer.',
  message: ({
    place,
    outcome,
    records,
    references,
    advice,
  }: {
    place: string;
    outcome: NoticeKind;
    records: number;
    references: readonly string[];
    advice: string;
  }) => `${place}: ${wording[outcome](plainCount(records, 'record'), showReferences(references))}${advice}`,
});

const recordsCountedTwiceNotice = defineNotice({
  code: 'platform.records_counted_twice',
  harmlessBecause: 'It only explains the counts.',
  message: ({ place }: { place: string }) =>
    `${place}: a record about several erased people is counted once for each of them`,
});

const noticesOf = (tallies: Iterable<Tally>, unreadable: readonly Request[]): Notice[] => {
  const notices: Notice[] = [];
  for (const [place, inPlace] of Map.groupBy(tallies, (tally) => tally.place)) {
    for (const [outcome, alike] of Map.groupBy(inPlace, noticeKindOf)) {
      const records = sumOf(alike, (tally) => tally.records);
      const advice =
        outcome === 'stored' && place !== 'mandates' ? ', with `--block` to keep their new rows out' : '';
      notices.push(erasedRecordsNotice({ place, outcome, records, references: referencesOf(alike), advice }));
    }

    if (inPlace.some(({ isRepeat }) => isRepeat)) notices.push(recordsCountedTwiceNotice({ place }));
  }

  return [...notices, ...missingKeyNotices(unreadable)];
};

const storeTallies = async (tx: Db, tallies: readonly Tally[], isTotal: boolean): Promise<void> => {
  if (tallies.length === 0) return;

  // The order keeps two writers from deadlocking. A deferral silences the alert, so in a total it must cover every record.
  await tx.query(
    `INSERT INTO erasure_returns AS t (return_id, suppression_id, place, outcome, records, deferrals, found_at)
     SELECT concat_ws(' ', id, outcome, place), id, place, outcome, sum(records),
       CASE WHEN $2 AND bool_or("deferredBy" IS NULL) THEN '{}'
         ELSE coalesce(jsonb_object_agg("deferredBy", clock_timestamp()) FILTER (WHERE "deferredBy" IS NOT NULL), '{}') END,
       CASE WHEN $2 AND bool_or("deferredBy" IS NULL) THEN now() END
     FROM json_to_recordset($1) AS r (id text, place text, outcome text, records bigint, "deferredBy" text)
     GROUP BY id, place, outcome ORDER BY 1
     ON CONFLICT (return_id) DO UPDATE SET last_at = excluded.last_at, deferrals = t.deferrals || excluded.deferrals,
       records = CASE WHEN $2 THEN greatest(t.records, excluded.records) ELSE t.records + excluded.records END,
       found_at = greatest(t.found_at, CASE WHEN excluded.records > t.records THEN excluded.found_at END)
     WHERE excluded.records > 0 OR t.last_at < excluded.last_at - interval '1 day'`,
    [JSON.stringify(tallies), isTotal],
  );
};

const blockedPersonCodeNotice = defineNotice({
  code: 'platform.blocked_person_code',
  harmlessBecause: "The new code is recorded, and keeps the person's later rows out.",
  message: ({ target, reference }: { target: string; reference: string }) =>
    `${target}: a blocked person (${reference}) has a new code: if other tables got rows with it before this write, ${eraseAgain}`,
});

/** @param deps undefined for a lake that belongs to no installation */
export const openScreening = async (deps: SuppressionDeps | undefined): Promise<Screening> => {
  const people = await readErasedPeople(deps);
  const judges = new Map<string, Judge>();
  const tallies = new Map<string, Tally>();
  const codes: [Suppression, PersonCode][] = [];
  const codeNotices: Notice[] = [];

  return {
    ...people,
    isIdle: people.ids.length === 0,
    withEnded: openOnce(() => readErasedPeople(deps, { withEnded: true })),
    noteCode: (suppression, code) => void codes.push([suppression, code]),
    noteBlockedCode: ({ reference }, target) =>
      void codeNotices.push(blockedPersonCodeNotice({ target, reference })),
    judgeIn: async (place, original = place) => {
      const judge = judges.get(place) ?? (await readJudge(deps?.db, place, original));
      judges.set(place, judge);
      return judge;
    },
    count: (
      place,
      { treatment, suppression: { id, reference, isBlocked = false }, deferredBy, afterUnblock, ...verdict },
    ) => {
      if (treatment === 'keep') return;

      const {
        isDeferred = false,
        isByBlock = false,
        isByTable = false,
        isAfterEnd = false,
        isRepeat = false,
      } = verdict;
      const flags = {
        isBlocked,
        isDeferred,
        isByBlock,
        isByTable,
        isAfterEnd,
        isRepeat,
        deferredBy,
        afterUnblock,
      };
      const key = `${id} ${treatment} ${place} ${Object.values(flags)}`;
      const records = (tallies.get(key)?.records ?? 0) + 1;
      tallies.set(key, { id, reference, place, outcome: outcomes[treatment], records, ...flags });
    },
    notices: () => [...noticesOf(tallies.values(), people.unreadable), ...distinctNotices(codeNotices)],
    appliedReferences: () =>
      referencesOf([...tallies.values()].filter(({ outcome }) => outcome !== 'stored')),
    record: async (tx, place, { isTotal } = { isTotal: false }) => {
      if (!deps) return [];

      const { rows: begunSince } = await tx.query<Request>(
        'SELECT suppression_id AS id, reference FROM suppressions WHERE ended_at IS NULL AND suppression_id <> ALL ($1)',
        [people.ids],
      );
      const unchecked = ({ id, reference }: Request): Tally => ({
        id,
        reference,
        place,
        outcome: 'unchecked',
        records: 0,
      });
      const all = [...tallies.values(), ...begunSince.map(unchecked)];

      for (const [suppression, code] of codes)
        await rememberCodes(tx, suppression, [code], { wasErased: false });
      await storeTallies(tx, [...all, ...people.unreadable.map(unchecked)], isTotal);
      return [...noticesOf(all, people.unreadable), ...distinctNotices(codeNotices)];
    },
  };
};
