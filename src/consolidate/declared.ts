/** The scheduled consolidations: those in `consolidations.yml`, and those that `consolidate schedule add` stored. */

import { dirname, resolve } from 'node:path';
import { CronExpressionParser } from 'cron-parser';
import { z } from 'zod';
import type { Config } from '../platform/config.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { isInline, readYamlSetting } from '../platform/yaml-file.ts';
import { messageOf } from '../shared/errors.ts';
import type { Notice } from '../shared/notice.ts';
import { storedFolder } from './domains/stored-folder.ts';
import { inputFormats } from './input-format.ts';
import { stillDeclaredNotice } from './notices.ts';

type Settings = Pick<Config, 'LASTRO_CONSOLIDATIONS'>;

const positive = z.number().positive().optional();

const cronSchema = z
  .string()
  .min(1)
  .superRefine((text, context) => {
    try {
      CronExpressionParser.parse(text);
    } catch (error) {
      context.addIssue(`expected five fields such as "*/5 * * * *" (UTC): ${messageOf(error)}`);
    }
  });

const entrySchema = z.strictObject({
  source: z.string().min(1),
  cron: cronSchema,
  domains: z.string().min(1).optional(),
  schema: z.string().min(1).optional(),
  format: z.enum(inputFormats).optional(),
  partition: z.string().optional(),
  waitMb: positive,
  waitMinutes: positive,
  batchMb: positive,
  maxMemoryMb: positive,
  maxBatchSeconds: positive,
});

/** A file whose last entry was removed is empty, which YAML reads as null. */
const fileSchema = z.record(z.string(), entrySchema).nullable();

export type Consolidation = {
  /** In UTC. */
  readonly cron: string;
  readonly input: Omit<z.output<typeof entrySchema>, 'cron'> & { table: string };
  /** True for an entry of the file, and false for a stored schedule. */
  readonly isDeclared: boolean;
};

/**
 * Reads the file's entries. Relative paths start at the file's folder.
 * @throws ExpectedError if the file is invalid
 */
export const declaredConsolidations = ({ LASTRO_CONSOLIDATIONS: file }: Settings): Consolidation[] => {
  if (file === undefined) return [];

  const setting = { setting: 'LASTRO_CONSOLIDATIONS', value: file, docs: 'docs/operations/schedules.md' };
  const entries = Object.entries(readYamlSetting(setting, fileSchema) ?? {});
  const folder = isInline(file) ? '.' : dirname(file);

  return entries.map(([table, { cron, source, domains, schema, ...options }]) => ({
    cron,
    isDeclared: true,
    input: {
      source: source.includes('://') ? source : resolve(folder, source),
      table,
      ...(domains && { domains: storedFolder(resolve(folder, domains)) }),
      ...(schema && { schema: storedFolder(resolve(folder, schema)) }),
      ...options,
    },
  }));
};

/** Reads the stored schedules without starting the job queue, which would need the right to write. */
export const storedConsolidations = async (db: Db): Promise<Consolidation[]> => {
  const queue = await db.query(`SELECT WHERE to_regclass('pgboss.schedule') IS NOT NULL`);
  if (queue.rowCount === 0) return [];

  const { rows } = await db.query<Consolidation>(
    `SELECT cron, data -> 'input' AS input, false AS "isDeclared" FROM pgboss.schedule
     WHERE name = 'consolidate' AND key <> ''`,
  );
  return rows;
};

/** Returns the consolidations in force, sorted by table. An entry of the file hides its table's stored schedule. */
export const scheduledConsolidations = async (db: Db, settings: Settings): Promise<Consolidation[]> => {
  const all = [...(await storedConsolidations(db)), ...declaredConsolidations(settings)];
  const byTable = new Map(all.map((each) => [each.input.table, each]));

  return [...byTable.values()].sort((one, next) => (one.input.table < next.input.table ? -1 : 1));
};

/** Returns a sentence that says so if the file declares a table, for the commands that change stored schedules. */
export const declaredNotice = (settings: Settings, table: string): Notice | undefined =>
  declaredConsolidations(settings).some(({ input }) => input.table === table)
    ? stillDeclaredNotice({ table })
    : undefined;
