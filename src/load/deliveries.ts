// Judges the files that would replace a day or partition: whether they were cut off, or have far fewer rows.

import { basename } from 'node:path';
import type { InspectOptions } from '../files/files.ts';
import { countRows, findTable, planFiles } from '../lake/lake.ts';
import { quoteText } from '../platform/duckdb/session.ts';
import { openDecoder } from '../platform/io/encoding.ts';
import { chunksOf, type Source, tailOf } from '../platform/io/source.ts';
import { sumOf } from '../shared/sum.ts';
import { counted } from '../shared/wording/counted.ts';
import type { LoadedFile } from './journal.ts';
import type { Reading, Selection } from './reading.ts';
import { valuesText } from './replacing/file-values.ts';
import { BrokenDeliveryError, forcingCommand, type HeldBack } from './replacing/held-back.ts';
import { type FileSummary, fileSummary } from './summary.ts';
import type { Work } from './work.ts';
import { isOfFileSql, lastReject, quarantineOf, rejectsOf } from './writing/quarantine.ts';
import type { Part } from './writing/relations.ts';

/** A file that was read. `cutReason` says why its last row was rejected, if that row also has no line ending. */
export type Delivered = { readonly file: FileSummary; readonly cutReason: string | undefined };

/** Without `--max-shrink`, a loss of more than this percentage of a day's rows gets a notice. */
const notablePercent = 50;

const countLines = async ({ signal }: Work, file: Source, { encoding }: InspectOptions): Promise<number> => {
  const decoder = openDecoder(file.name, encoding);
  let lines = 1;
  let endsWithReturn = false;
  const count = (text: string): void => {
    lines += text.match(/\r\n|\r|\n/g)?.length ?? 0;
    if (endsWithReturn && text.startsWith('\n')) lines--;
    endsWithReturn = text.endsWith('\r');
  };

  for await (const chunk of chunksOf(file)) {
    signal.throwIfAborted();
    count(decoder.write(chunk));
  }
  count(decoder.end());
  return lines;
};

const findCut = async (work: Work, part: Part): Promise<string | undefined> => {
  const { file } = part.input;
  const hasLines = 'format' in file && (file.format.takesLayout || part.assumptions?.format === 'ndjson');
  // In UTF-16, a zero byte may follow the line ending.
  if (!hasLines || /[\r\n]\0?$/.test((await tailOf(file, 2)).toString('latin1'))) return undefined;

  const { endLine, reason } = await lastReject(work.session, part);
  return endLine >= (await countLines(work, file, file.reader)) ? reason : undefined;
};

/** Replaces the advice for the last row, since `--short-rows` would load half a row. */
const withCutAdvice = (file: FileSummary): FileSummary => {
  const at = file.quarantined - 1;
  const last = file.rejects[at];
  if (!last) return file;

  const [problem] = last.message.split(';');
  const message = `${problem}; the file looks cut off in this row, so get it again`;
  return { ...file, rejects: file.rejects.with(at, { ...last, message }) };
};

export const describeDelivered = async (work: Work, part: Part, rows: number): Promise<Delivered> => {
  const file = fileSummary(part, rows, await rejectsOf(work.session, part));
  const cutReason = file.quarantined > 0 ? await findCut(work, part) : undefined;
  const looksCut = work.request.replaceBy !== undefined && cutReason === 'missing-cells';
  return { file: looksCut ? withCutAdvice(file) : file, cutReason };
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

/** Returns the name of a file that ends in the middle of a row, unless its predecessor did too, as with a trailer. */
const findCutFile = async (
  work: Work,
  delivered: readonly Delivered[],
  loaded: readonly LoadedFile[],
): Promise<string | undefined> => {
  for (const { file, cutReason } of delivered) {
    if (cutReason === undefined) continue;

    const earlier = loaded.findLast(({ name }) => basename(name) === basename(file.name)) ?? loaded.at(-1);
    if (!earlier || !(await endedMidRow(work, earlier, cutReason))) return file.name;
  }
  return undefined;
};

/**
 * Checks each day or partition that would shrink, and adds a notice if it loses most of its rows.
 * @throws BrokenDeliveryError
 */
export const checkDeliveries = async (
  work: Work,
  { replacement }: Selection,
  { oldRows }: Reading,
  delivered: readonly Delivered[],
): Promise<void> => {
  const { request, runId, notices } = work;
  if (!replacement || request.force) return;

  const byName = new Map(delivered.map((each) => [each.file.name, each]));
  const heldBack: HeldBack[] = [];

  for (const [at, { values, files, loaded }] of replacement.groups.entries()) {
    const names = files.map(({ name }) => name);
    const own = names.flatMap((name) => byName.get(name) ?? []);
    const before = oldRows?.counts[at] ?? 0;
    const after = sumOf(own, ({ file }) => file.rows);
    if (after >= before) continue;

    const change = `from ${counted(before, 'row')} to ${after.toLocaleString('en-US')}`;
    const losesMoreThan = (percent: number): boolean => 100 * (before - after) > percent * before;
    const group = { values, files: names, command: forcingCommand(request, files) };
    const cutFile = await findCutFile(work, own, loaded);

    if (cutFile) {
      heldBack.push({
        ...group,
        reason: `it would shrink ${change}, and ${cutFile} ends in the middle of a row`,
      });
    } else if (request.maxShrink !== undefined && losesMoreThan(request.maxShrink)) {
      heldBack.push({ ...group, reason: `it would shrink ${change}, by more than ${request.maxShrink}%` });
    } else if (losesMoreThan(notablePercent)) {
      const undo = runId ? `If that is wrong, undo this load: lastro load rollback ${runId}. ` : '';
      notices.push(
        `${valuesText(values)} shrinks ${change}. ${undo}--max-shrink ${notablePercent}% holds such files back`,
      );
    }
  }
  if (heldBack.length > 0) throw new BrokenDeliveryError(heldBack);
};
