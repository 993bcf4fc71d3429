import { type Scratch, spool } from '../../files/files.ts';
import { withRelation } from '../../platform/databases/databases.ts';
import type { Relation } from '../../platform/databases/relation.ts';
import { isUtc } from '../../platform/databases/zone.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { databaseKind } from '../../shared/database-url.ts';
import { messageOf } from '../../shared/errors.ts';
import { type Notice, prefixNotice } from '../../shared/notice.ts';
import type { LoadedFile } from '../journal.ts';
import { type DatabaseFile, type DatabaseSource, databaseName } from './database.ts';
import { columnsDeniedNotice, zoneChangedNotice, zoneKeptNotice } from './notices.ts';

type Destination = { readonly loaded: readonly LoadedFile[]; readonly replace?: boolean | undefined };

/** The zone of the table's rows from views and queries: null if it was not recorded, undefined without such rows. */
const earlierZone = ({ loaded }: Destination): string | null | undefined =>
  loaded.findLast(({ name, sourceZone }) => sourceZone !== 'none' && databaseKind(name))?.sourceZone;

/** The zone to record for a load, and what to tell its user about it. */
const zoneOutcome = (
  { isComputed, serverZone }: Relation,
  stated: string | undefined,
  destination: Destination,
): { sourceZone: string | null; notice?: Notice } => {
  if (!isComputed) return { sourceZone: 'none' };

  const earlier = earlierZone(destination);
  if (stated === undefined && earlier === null && !isUtc(serverZone))
    return {
      sourceZone: null,
      notice: zoneKeptNotice({ serverZone }),
    };

  const resolved = (zone: string): string => (zone === 'server' ? serverZone : zone);
  const zone = stated ?? earlier ?? 'server';
  const [before, now] = [earlier ?? 'UTC', zone].map(resolved).map((each) => (isUtc(each) ? 'UTC' : each));
  const mixesZones = earlier !== undefined && !destination.replace && before !== now;
  return {
    sourceZone: now === 'UTC' ? now : zone,
    ...(mixesZones && {
      notice: zoneChangedNotice({ now, before }),
    }),
  };
};

/** Copies a table or a query's result to a local file, from one snapshot. @throws ExpectedError */
export const copyFromDatabase = async (
  scratch: Scratch,
  source: DatabaseSource,
  destination: Destination,
): Promise<DatabaseFile> => {
  const copy = async (relation: Relation): Promise<DatabaseFile> => {
    const columns = relation.columns.filter(({ isInvisible }) => !isInvisible);
    const { sourceZone, notice } = zoneOutcome(relation, source.zone, destination);
    if (notice) scratch.notice?.(prefixNotice(`${databaseName(source)}: `, notice));
    if (relation.denied)
      scratch.notice?.(
        columnsDeniedNotice({ name: relation.name, columns: columns.map(({ name }) => name) }),
      );

    const { chunks, fits, mayHaveZeroDates } = relation.copy(columns);
    const file = await spool(scratch, databaseName(source), chunks);
    return {
      ...file,
      fields: columns.map(({ name, type }) => ({ title: name, type, fits: fits(type) })),
      comments: { table: relation.comment, fields: columns.map(({ comment }) => comment) },
      mayHaveZeroDates: mayHaveZeroDates(),
      sourceZone,
    };
  };

  const earlier = earlierZone(destination);
  const zone = source.zone ?? (earlier === null ? 'UTC' : earlier);
  try {
    return await withRelation({ ...source, zone }, { env: process.env, signal: scratch.signal }, copy);
  } catch (error) {
    scratch.signal?.throwIfAborted();
    const reason = messageOf(error instanceof AggregateError ? error.errors[0] : error);
    throw new ExpectedError(`cannot read ${databaseName(source)}: ${reason}`, 1, { cause: error });
  }
};
