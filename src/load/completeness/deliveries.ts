// Judges whether a load's files were cut off, or have far fewer rows than the table, day or file that they replace.

import { basename } from 'node:path';
import { countRows, findTable, planFiles } from '../../lake/lake.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { maxShrinkPercent, shrinksTooMuch } from '../../shared/completeness.ts';
import { sumOf } from '../../shared/sum.ts';
import { counted } from '../../shared/wording/counted.ts';
import type { LoadedFile } from '../journal.ts';
import type { Reading, Selection } from '../reading.ts';
import {
  appendingCommand,
  BrokenDeliveryError,
  forcingCommand,
  type HeldBack,
} from '../replacing/held-back.ts';
import { displacedFiles } from '../replacing/select.ts';
import { type FileSummary, fileSummary } from '../summary.ts';
import type { Work } from '../work.ts';
import { isOfFileSql, quarantineOf, rejectsOf } from '../writing/quarantine.ts';
import type { Part } from '../writing/relations.ts';
import { countTargetRows } from '../writing/target.ts';
import { findUnendedRow, type UnendedRow } from './last-row.ts';

/** A file that was read. */
export type Delivered = {
  readonly part: Part;
  readonly file: FileSummary;
  readonly unendedRow: UnendedRow | undefined;
};

export const describeDelivered = async (work: Work, part: Part, rows: number): Promise<Delivered> => {
  const file = fileSummary(part, rows, await rejectsOf(work.session, part));
  return { part, file, unendedRow: file.quarantined > 0 ? await findUnendedRow(work, part) : undefined };
};

/** Releases up to 0.8.0 did not record how a file ended, so any of its rows that was rejected alike counts. */
const endedMidRow = async (
  { deps, request, session }: Work,
  old: LoadedFile,
  reason: string,
): Promise<boolean> => {
  if (old.endsMidRow !== null) return old.endsMidRow;

  const quarantine = await findTable(deps.lake, quarantineOf(request.table));
  if (!quarantine) return false;

  const plan = await planFiles(deps.lake, quarantine, {
    filter: [{ column: 'run_id', op: '=', value: old.runId }],
  });
  const isAlike = `run_id = ${quoteText(old.runId)} AND reason = ${quoteText(reason)} AND ${isOfFileSql(quoteText(`/${old.name}`))}`;
  const [alike = 0] = await countRows({ ...deps, session }, plan, [isAlike]);
  return alike > 0;
};

/**
 * Returns the name of a file that ends in the middle of a row, unless its predecessor did too, as with a trailer. A
 * table's first file has none, so its last row is only quarantined.
 */
const findCutFile = async (work: Work, { delivered, loaded }: Delivery): Promise<string | undefined> => {
  for (const { file, unendedRow } of delivered.filter((each) => each.unendedRow?.mayBeCut)) {
    const namesake = loaded.findLast(({ name }) => basename(name) === basename(file.name));
    const earlier = namesake ?? loaded.at(-1) ?? work.target.loaded.at(-1);
    if (earlier && !(await endedMidRow(work, earlier, unendedRow?.reason ?? ''))) return file.name;
  }
  return undefined;
};

/** The number of rows that some files would replace, and the files that those rows came from. */
type Delivery = {
  readonly before: number;
  readonly loaded: readonly LoadedFile[];
  readonly delivered: readonly Delivered[];
};

/** Returns why a delivery is held back, if it is. */
const judge = async (work: Work, delivery: Delivery): Promise<string | undefined> => {
  const cutFile = await findCutFile(work, delivery);
  if (cutFile) return `${cutFile} ends in the middle of a row`;

  const { before, delivered } = delivery;
  const { maxShrink = maxShrinkPercent } = work.request;
  const after = sumOf(delivered, ({ file }) => file.rows + (file.leftOut ?? 0));
  return shrinksTooMuch(before, after, maxShrink)
    ? `it would shrink from ${counted(before, 'row')} to ${after.toLocaleString('en-US')}, by more than ${maxShrink}% (see --max-shrink)`
    : undefined;
};

const checkWholeTable = async (work: Work, delivered: readonly Delivered[]): Promise<void> => {
  const { request, target } = work;
  if (target.columns.length === 0) return;

  if (delivered.every(({ file }) => file.rows === 0 && file.quarantined === 0 && !file.leftOut)) {
    throw new ExpectedError(
      `the input has no rows, so --replace would empty ${request.table}; pass --force if that is intended`,
      1,
    );
  }

  const reason = await judge(work, { before: await countTargetRows(work), loaded: target.loaded, delivered });
  if (reason) {
    throw new ExpectedError(
      `${request.table} is held back, and stays as it was: ${reason}. Get the input again or, if it is right, pass --force`,
      1,
    );
  }
};

const heldBackGroups = async (
  work: Work,
  { groups }: NonNullable<Selection['replacement']>,
  { oldRows }: Reading,
  delivered: readonly Delivered[],
): Promise<HeldBack[]> => {
  const { request } = work;
  const byName = Map.groupBy(delivered, ({ file }) => file.name);
  const heldBack: HeldBack[] = [];

  for (const [at, group] of groups.entries()) {
    const { values, files, loaded } = group;
    const names = [...new Set(files.map(({ name }) => name))];
    const own = names.flatMap((name) => byName.get(name) ?? []);
    const [displaced] = displacedFiles(group);

    const judged = request.force
      ? undefined
      : await judge(work, { before: oldRows?.counts[at] ?? 0, loaded, delivered: own });
    const isUnasked = displaced !== undefined && request.isModeInherited;
    const reason =
      judged ?? (isUnasked && `it would lose the rows of ${displaced.name}, which the input lacks`);
    if (!reason) continue;

    const mayAdd = displacedFiles(group).length === loaded.length && displaced !== undefined;
    heldBack.push({
      values,
      files: names,
      reason,
      command: forcingCommand(request, files),
      ...(mayAdd && { appendCommand: appendingCommand(request, files) }),
    });
  }
  return heldBack;
};

const heldBackFiles = async (work: Work, delivered: readonly Delivered[]): Promise<HeldBack[]> => {
  const heldBack: HeldBack[] = [];

  for (const each of work.request.force ? [] : delivered) {
    const { input, version } = each.part;
    const before = version?.replaces?.rows ?? 0;
    const reason = await judge(work, { before, loaded: work.target.loaded, delivered: [each] });
    if (reason) {
      const command = forcingCommand(work.request, [input.file]);
      heldBack.push({ values: {}, files: [input.file.name], reason, command });
    }
  }
  return heldBack;
};

/**
 * @throws BrokenDeliveryError if files, days or partitions are held back, so that the others can load
 * @throws ExpectedError if the whole table is held back
 */
export const checkDeliveries = async (
  work: Work,
  { replacement }: Selection,
  reading: Reading,
  delivered: readonly Delivered[],
): Promise<void> => {
  const { replace, force } = work.request;
  if (replace) return force ? undefined : checkWholeTable(work, delivered);

  const heldBack = replacement
    ? await heldBackGroups(work, replacement, reading, delivered)
    : await heldBackFiles(work, delivered);
  if (heldBack.length > 0) throw new BrokenDeliveryError(heldBack);
};
