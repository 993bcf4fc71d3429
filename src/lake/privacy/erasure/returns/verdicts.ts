/** Decides whether to store, drop or anonymise an incoming record that identifies an erased person. */

import { type RowHolds, readHolds, rowHolds } from '../../../../platform/privacy/holds.ts';
import type { Judge, Screening, Verdict } from '../../../../platform/privacy/screening.ts';
import type { ErasedPeople, Suppression } from '../../../../platform/privacy/suppressions.ts';
import type { Lake } from '../../../iceberg/table.ts';
import { withSearchDeps } from '../../../scan-groups.ts';
import { readLinkGraph } from '../../links/graph.ts';
import { resolveHeldCodes } from '../../links/held-codes.ts';
import type { Subject } from '../subjects.ts';
import { isLink } from '../subjects.ts';
import type { Holder } from './identity.ts';

/**
 * Returns why an erased person's record must be stored anyway: a legal hold's id, or `byRetention` if the record is
 * within the retention period that the column `subject` declares. Undefined if nothing requires storing it.
 */
export type WhyKept = (subject: Subject) => string | undefined;

/** What to do with a record, for one erased person in it. `isNew`: no erasure still in force covers this record. */
export type PersonVerdict = Verdict & Omit<Holder, 'identities'> & { readonly isNew: boolean };

/**
 * Returns what an erasure would do with a record today: delete or anonymise it as its columns (`subjects`) declare,
 * unless a legal ground, hold or retention period keeps it. Undefined if the columns declare no action or ground.
 */
const asDeclared = (
  suppression: Suppression,
  subjects: readonly Subject[],
  whyKept: WhyKept,
): Verdict | undefined => {
  if (subjects.some(({ keptOn }) => keptOn)) return { treatment: 'keep', suppression };

  const treatment = (['delete', 'anonymise'] as const).find((wanted) =>
    subjects.some(({ erase }) => erase === wanted),
  );
  if (!treatment) return undefined;

  const deferredBy = suppression.blockSuspendedBy ?? subjects.map(whyKept).find(Boolean);
  return deferredBy ? { treatment: 'new', suppression, deferredBy } : { treatment, suppression };
};

/**
 * Applies the table's current `erase` settings to a new record of a person who is blocked, or `staysOut`. Also applies them
 * to an erased record if the person was erased a second time, after filtering for the first erasure was ended: the
 * second erasure may be meant to correct a wrong setting, so the first one's decision is not reused.
 */
const revised = (
  verdict: Verdict,
  suppression: Suppression,
  subjects: readonly Subject[],
  whyKept: WhyKept,
  staysOut: boolean,
): Verdict => {
  if (verdict.isErasedAgain && subjects.length === 0) return { treatment: 'new', suppression };
  if (verdict.isErasedAgain) return asDeclared(suppression, subjects, whyKept) ?? verdict;

  const isUnderBlock = verdict.treatment === 'new' && (suppression.isBlocked || suppression.blockSuspendedBy);
  const declared = isUnderBlock || staysOut ? asDeclared(suppression, subjects, whyKept) : undefined;
  if (!declared) return verdict;
  return declared.deferredBy
    ? declared
    : { ...declared, isByBlock: Boolean(isUnderBlock), isByTable: !isUnderBlock };
};

/**
 * Returns one verdict for each erased person in a record, even if the record has both their CPF and their code.
 */
export const judgeRecord = (judge: Judge, holders: readonly Holder[], whyKept: WhyKept): PersonVerdict[] =>
  [...Map.groupBy(holders, ({ person }) => person.suppressions[0].id).values()].flatMap((same) => {
    const subjects = same.flatMap((holder) => holder.subjects);
    const verdicts = same.map(({ person, identities }) => ({ person, verdict: judge(person, identities) }));
    const decisive =
      verdicts.find(({ verdict }) => verdict.treatment !== 'new' || verdict.isAfterEnd) ?? verdicts[0];
    if (!decisive) return [];

    const { person, verdict } = decisive;
    const [suppression] = person.suppressions;
    const isNew = verdict.treatment === 'new';

    const hasOldCode = same.some((holder) => holder.person.suppressions[0].isByErasedCode);
    const kind = hasOldCode && !verdict.isDeferred ? 'old_code' : 'unblocked';
    const afterUnblock = isNew && suppression.isUnblocked ? kind : undefined;
    // A code that the person got after their erasure, such as a new contract's, is a new relationship.
    const isOld = ({ subjects, person }: Holder): boolean =>
      !subjects.some(isLink) || person.suppressions[0].isByErasedCode === true;
    const isSameRelationship = same.some((holder) => holder.isUnkeyed) && same.every(isOld);
    const staysOut =
      isNew && verdict.wasErasedHere === true && isSameRelationship && !suppression.isUnblocked;
    return [
      {
        ...revised(verdict, suppression, subjects, whyKept, staysOut),
        afterUnblock,
        person,
        subjects,
        isNew,
      },
    ];
  });

/** Adds one record's verdicts to the screening's counters. Returns true if the record must be dropped. */
export const countVerdicts = (screening: Screening, table: string, verdicts: readonly Verdict[]): boolean => {
  const deleting = verdicts.find(({ treatment }) => treatment === 'delete');
  const counted = deleting ? [deleting] : verdicts.filter(({ treatment }) => treatment !== 'keep');
  for (const [at, verdict] of counted.entries()) screening.count(table, { ...verdict, isRepeat: at > 0 });
  return deleting !== undefined;
};

const readRowHolds = async (lake: Lake, { needsHolds }: ErasedPeople): Promise<RowHolds> => {
  if (!needsHolds || !lake.erasures) return { heldAreas: [] };

  const { db, policies } = lake.erasures;
  const holds = rowHolds(await readHolds(db));
  if (Object.keys(holds.heldKeys).length === 0) return holds;

  const graph = await readLinkGraph({ lake, policies: await policies() });
  return {
    ...holds,
    heldCodes: await withSearchDeps(lake, (deps) => resolveHeldCodes({ ...deps, pool: db }, graph, holds)),
  };
};

const holdsOfWrite = new WeakMap<Screening, RowHolds>();

/**
 * Reads the legal holds, which can require storing a blocked person's rows. They are read once per write, and only if a
 * hold could change a verdict (`screening.needsHolds`).
 */
export const holdsAgainstBlocks = async (lake: Lake, screening: Screening): Promise<RowHolds> => {
  const holds = holdsOfWrite.get(screening) ?? (await readRowHolds(lake, screening));
  holdsOfWrite.set(screening, holds);
  return holds;
};
