import { escapeLiteral } from 'pg';
import { nameOf, type SourceModel, type SourceSequence } from '../plan/model.ts';
import { quoted, quotedPath } from '../plan/names.ts';
import type { Plan } from '../plan/plan-file.ts';
import { readNextIdentities } from '../sqlserver/catalogue.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { majorVersion, readSequences } from '../sqlserver/database.ts';

/** The current values of the source's identities and sequences. */
export type Counters = {
  /** The next identity value, by table name. */
  readonly identities: ReadonlyMap<string, string>;
  readonly sequences: readonly SourceSequence[];
};

export const readCounters = async (server: SqlServer, model: SourceModel): Promise<Counters> => ({
  identities: await readNextIdentities(server),
  sequences: await readSequences(server, majorVersion(model.server)),
});

/**
 * Builds the statements that set the target's identities and sequences to the source's current values, each
 * with the name of its source object.
 */
export const counterStatements = (
  plan: Plan,
  { identities, sequences }: Counters,
): { name: string; sql: string }[] => [
  ...plan.tables.flatMap(({ source: name, target, identity }) => {
    const next = identities.get(name);
    if (identity === undefined || next === undefined) return [];
    return {
      name,
      sql: `ALTER TABLE ${quotedPath(target)} ALTER COLUMN ${quoted(identity)} RESTART WITH ${next}`,
    };
  }),
  ...plan.sequences.flatMap(({ source: name, target }) => {
    const found = sequences.find((each) => nameOf(each) === name);
    return found
      ? {
          name,
          sql: `SELECT setval(${escapeLiteral(quotedPath(target))}, ${found.current}, ${found.isUsed})`,
        }
      : [];
  }),
];
