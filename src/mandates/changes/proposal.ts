import { yieldAfter } from '../../platform/event-loop.ts';
import type { Principal } from '../../platform/http/auth.ts';
import { type FieldViolation, Problem } from '../../platform/http/problem.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Screening } from '../../platform/privacy/screening.ts';
import { jsonPointer } from '../../shared/json-pointer.ts';
import { type ViolationDetail, violation } from '../../shared/wording/violations/violations.ts';
import { mayChange } from '../access.ts';
import { screenEntry } from '../erasure/erased-returns.ts';
import { checkEntry, documentsUsed, keysUsed, unknownKey } from '../model/check.ts';
import { type Instructions, instructionsOf } from '../model/incoming.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import { type Entry, type Kind, keyOf, kinds, type Path } from '../model/schema.ts';
import { listDocuments } from '../store/documents.ts';
import { keepingRestrictions } from '../store/kept-restrictions.ts';
import {
  hashOfContent,
  keepingFormerHolders,
  readRecords,
  readStoredCatalog,
  readVersionAt,
} from '../store/records.ts';
import type { Proposed } from './preview.ts';
import { rebase } from './rebase.ts';
import { maxChangeRecords } from './schema.ts';

export type Proposal = {
  records: Partial<Record<Kind, unknown[]>>;
  basedOn?: Record<string, number> | undefined;
  isCorrection?: boolean | undefined;
  inviteAgain?: boolean | undefined;
  merges?: boolean | undefined;
};

export const recordName = (entry: Entry): string => `${entry.kind} ${keyOf(entry)}`;

export const invalid = (violations: FieldViolation[]): Problem =>
  new Problem('validation-failed', 'The change is not valid; see violations.', { violations });

/**
 * Returns the positions of the instruments that end before their own date. Stored ones with those dates are left out,
 * so that they do not hold up another change, such as a revocation.
 */
const endingBeforeIssue = async (db: Db, entry: Entry): Promise<number[]> => {
  if (entry.kind !== 'companies') return [];

  const reversed = (entry.content.instruments ?? []).flatMap(({ id, from, issued, until }, index) =>
    !from && issued && until && until < issued ? [{ id, issued, until, index }] : [],
  );
  const stored = reversed.length > 0 ? await readVersionAt(db, entry.content.cnpj, null) : null;
  const isStored = ({ id, issued, until }: (typeof reversed)[number]): boolean =>
    stored?.content.instruments?.some(
      (old) => old.id === id && old.issued === issued && old.until === until,
    ) ?? false;
  return reversed.filter((one) => !isStored(one)).map(({ index }) => index);
};

/**
 * Checks proposed records as `apply` does, and returns those that differ from what is stored.
 * @throws Problem `validation-failed`, `forbidden`, or `conflict` if a record has changed since `basedOn`
 */
export const checkProposal = async (
  {
    db,
    clock,
    checksKeys,
    screening,
  }: { db: Db; screening: Screening; clock: () => Date; checksKeys: boolean },
  principal: Principal,
  { records, basedOn = {}, merges = false, isCorrection, inviteAgain }: Proposal,
): Promise<Proposed[]> => {
  const given = kinds.flatMap((kind) =>
    (records[kind] ?? []).map((value, index) => ({ kind, value, index })),
  );
  if (given.length === 0 || given.length > maxChangeRecords)
    throw invalid([
      {
        pointer: '/records',
        message: `expected 1 to ${maxChangeRecords} records; apply larger files from the command line`,
      },
    ]);
  const catalog = withBuiltIn(await readStoredCatalog(db));
  const violations: FieldViolation[] = [];
  const entries = new Map<string, Entry & Pick<Proposed, 'notices'>>();
  const instructions = new Map<string, Instructions>();
  for (const { kind, value, index } of given) {
    const refuse = (path: Path, detail: ViolationDetail): void =>
      void violations.push({ pointer: jsonPointer(['records', kind, index, ...path]), ...detail });
    const { entry: checked, issues } = await yieldAfter(() => checkEntry(kind, value, clock()));
    for (const { path, ...detail } of issues) refuse(path, detail);
    if (!checked) continue;
    if (!mayChange(principal, recordName(checked)))
      throw new Problem('forbidden', `The token does not allow changes to these ${kind}.`);

    const { entry, notices } = await screenEntry(screening, checked, clock());
    if (!entry) continue;
    for (const position of await endingBeforeIssue(db, entry))
      refuse(['instruments', position, 'until'], violation('end_before_issue'));
    if (entries.has(recordName(entry))) refuse([], violation('record_repeated'));
    instructions.set(recordName(entry), instructionsOf(value, checked));
    const complete = isCorrection ? entry : await keepingFormerHolders(db, entry);
    entries.set(recordName(entry), { ...complete, ...(notices.length > 0 && { notices }) });
    // Powers, platforms and signature methods come first in `kinds`, so later records can use keys defined in
    // the same change.
    if (entry.kind === 'powers' || entry.kind === 'platforms' || entry.kind === 'signatureMethods')
      catalog[entry.kind].push(entry.content);
    for (const use of checksKeys ? keysUsed(entry.content) : []) {
      const message = unknownKey(catalog, use);
      if (message) refuse(use.path, { code: 'unknown_value', params: { found: use.key }, message });
    }
    for (const { text, path } of documentsUsed(entry.content))
      if ((await listDocuments(db, keyOf(entry), text.slice('sha256:'.length))).length === 0)
        refuse(path, violation('document_not_uploaded'));
  }
  if (violations.length > 0) throw invalid(violations);
  const all = [...entries.values()];
  const current = await readRecords(
    db,
    all.map((entry) => ({ kind: entry.kind, key: keyOf(entry) })),
  );

  const proposed: Proposed[] = [];
  for (const [index, entry] of all.entries()) {
    const { version = 0, content } = current[index] ?? {};
    const { version: editedFrom = version, lifted = [] } = instructions.get(recordName(entry)) ?? {};
    const record = {
      ...entry,
      basedOn: Object.hasOwn(basedOn, keyOf(entry))
        ? Number(basedOn[keyOf(entry)])
        : Math.min(editedFrom, version),
    };
    const [rebased] = record.basedOn === version ? [record] : (merges && (await rebase(db, [record]))) || [];
    if (!rebased)
      throw new Problem(
        'conflict',
        `A record is now at version ${version}. Read it again and repeat the edit.`,
      );

    const kept = await keepingRestrictions(db, rebased, lifted);
    const notices = [...(rebased.notices ?? []), ...kept.notices];
    const latest = { ...rebased, ...kept.entry, ...(notices.length > 0 && { notices }) };
    if (content && hashOfContent(content) === hashOfContent(latest.content)) continue;

    if (isCorrection && (entry.kind !== 'companies' || !content))
      throw invalid([
        { pointer: '/isCorrection', message: 'allowed only if every changed record is a stored company' },
      ]);
    proposed.push({ ...latest, ...(isCorrection && { isCorrection }), ...(inviteAgain && { inviteAgain }) });
  }
  return proposed;
};
