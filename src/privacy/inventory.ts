import type { Pool } from 'pg';
import {
  type GovernedTable,
  governedTables,
  openConfiguredLake,
  undeclaredColumns,
  withLakeDeps,
} from '../lake/lake.ts';
import { withOpened } from '../platform/cli/context.ts';
import type { Config } from '../platform/config.ts';
import { type PublishedTables, publicationsOf } from '../publish/publish.ts';

/** The places with personal data that an installation's users create. Lastro's own are in the catalogue. */
export type Inventory = {
  /** `undeclared`: the columns that look like CPFs, and are neither masked nor erased. */
  readonly tables: readonly (GovernedTable & { readonly undeclared: readonly string[] })[];
  readonly publications: readonly PublishedTables[];
};

export const readInventory = ({ config, db }: { config: Config; db: Pool }): Promise<Inventory> =>
  withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
    withLakeDeps({ config, pool: db, lake }, async (deps) => {
      const tables: Inventory['tables'][number][] = [];
      for (const table of await governedTables(lake, deps.policies)) {
        const undeclared = await undeclaredColumns(deps, table);
        const isPersonal = table.policy.isRaw || table.policy.personal.size + undeclared.length > 0;
        if (isPersonal) tables.push({ ...table, undeclared });
      }

      const names = tables.map(({ name }) => name);
      return { tables, publications: await publicationsOf({ config, db, lake }, names) };
    }),
  );
