/** Builds a consolidation's tables in a draft of the lake, for plans and tests. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { commitToDraft, createTable, type Draft, type Table } from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { openScreening } from '../platform/privacy/screening.ts';
import type { Consolidation } from './declared.ts';
import { schemasOf } from './definitions.ts';
import { defaultLimits } from './limits.ts';
import { openReaders } from './reading/pool.ts';
import { planRounds } from './rounds.ts';
import { writeBatch } from './writing/batch.ts';
import { eventColumns, quarantineColumns, quarantineTable } from './writing/tables.ts';

export const draftEmptyEvents = async (
  { lake }: Draft,
  name: string,
): Promise<{ events: Table; quarantine: Table }> => ({
  events: await createTable(lake, name, { columns: eventColumns }),
  quarantine: await createTable(lake, quarantineTable(name), { columns: quarantineColumns }),
});

/**
 * Consolidates a folder into an empty draft, as a run at `now` would.
 * @throws ExpectedError if a run would leave out a file
 */
export const draftEvents = async (
  draft: Draft,
  consolidation: Consolidation,
  { root, now }: { root: string; now: Date },
): Promise<void> => {
  const { table, format } = consolidation.input;
  const schemas = await schemasOf(consolidation);
  const { pool, session, signal = new AbortController().signal } = draft;
  const tables = { name: table, ...(await draftEmptyEvents(draft, table)) };
  const deps = { ...draft, screening: await openScreening(undefined) };
  const folder = await mkdtemp(join(session.folder, 'staged-'));

  const sourceUrl = pathToFileURL(root).href;
  const readers = openReaders({
    source: { kind: 'directory', url: sourceUrl, root },
    limits: defaultLimits.read,
    signal,
  });
  const options = { ...defaultLimits, format, readBin: true, split: { topic: false, kafkaPartition: false } };
  try {
    for await (const round of planRounds({ pool, table, sourceUrl }, await readers.listing, options)) {
      if (round.files === 0 && round.ignored > 0)
        throw new ExpectedError(
          `a run would ignore every file of ${table}; expected JSON, Avro or gzip files`,
        );

      for (const batch of round.batches) {
        const reading = await readers.read(batch, { folder, format, schemas, signal });
        const facts = { sourceUrl, runId: 'given', ingestedAt: now, group: batch.group };
        const { events, quarantine } = await writeBatch(deps, tables, facts, batch, reading);

        await commitToDraft(draft, [
          { table, append: events.file ? [events.file] : [] },
          { table: tables.quarantine, append: quarantine.file ? [quarantine.file] : [] },
        ]);
      }
    }
  } finally {
    await readers.close();
  }
};
