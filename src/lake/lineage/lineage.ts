import { z } from 'zod';
import type { TableProperties } from '../iceberg/governance.ts';

/** A column of a source table: `gold.envelopes:area_id`. The column is in lower case. */
export type Origin = string;

export const originOf = (table: string, column: string): Origin => `${table}:${column.toLowerCase()}`;

export const parseOrigin = (origin: Origin): { table: string; column: string } => {
  const at = origin.indexOf(':');
  return { table: origin.slice(0, at), column: origin.slice(at + 1) };
};

const origins = z.array(z.string()).readonly();

const flowSchema = z.object({
  name: z.string(),
  /** The source columns that this column copies unchanged. */
  copies: origins,
  /** The source columns that this column is computed from. */
  uses: origins,
  /**
   * The source columns whose value equals this column's value in every source row behind a result row. A
   * GROUP BY key is an example.
   */
  pins: origins,
});

/** Where one column of a result comes from. */
export type Flow = z.output<typeof flowSchema>;

const lineageSchema = z.object({
  tables: z.array(z.string()).readonly(),
  columns: z.array(flowSchema).readonly(),
  /** The source columns used in conditions that select the result's rows. */
  conditions: origins,
  /** Pairs of source columns that a condition tests for equality with each other, as in a join. */
  matches: z.array(z.tuple([origins, origins])).readonly(),
  /** The source columns that filters hold to one value wherever their table is read. Absent before release 0.5. */
  constants: z.record(z.string(), z.string()).readonly().optional(),
  /** Why the columns could not be traced. Only `tables` is known then. */
  unknown: z.string().optional(),
  /**
   * The source tables that had personal columns or were themselves derived. Recorded because this cannot be
   * determined after they are dropped.
   */
  guarded: z.array(z.string()).readonly().optional(),
  /**
   * For an earlier definition of the SQL model: the sequence number of the last snapshot that it produced.
   */
  through: z.number().optional(),
});

/**
 * Describes which source data a SQL model's rows reveal. It is independent of the access policies, which may
 * change after the model is built.
 */
export type Lineage = z.output<typeof lineageSchema>;

export const unknownLineage = (tables: readonly string[], unknown: string): Lineage => ({
  tables,
  columns: [],
  conditions: [],
  matches: [],
  constants: {},
  unknown,
});

/**
 * Table property with a JSON list: the lineage of the SQL model's current definition, then the lineages of
 * earlier definitions that still have snapshots.
 */
export const lineageProperty = 'lastro.lineage';

/** The owner of the tables that `lastro sql --into` writes, and their property with the time of the query. */
export const savedResultOwner = 'sql --into';
export const savedAtProperty = 'lastro.saved-at';

const lineagesSchema = z.array(lineageSchema);

/**
 * Parses the lineages in a table's properties.
 * @throws Error if the property is malformed, which blocks all reads of the table
 */
export const recordedLineages = (properties: TableProperties): Lineage[] =>
  lineagesSchema.parse(JSON.parse(properties[lineageProperty] ?? '[]'));
