import type { Pool } from 'pg';
import { configuredPolicies, type PersonalColumn, statedProcessing } from '../../lake/lake.ts';
import type { Config } from '../../platform/config.ts';
import { treatments } from '../../platform/privacy/catalogue.ts';
import { readRetention } from '../../platform/privacy/retention.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { configuredPeriods } from '../../tables/tables.ts';
import { allRecipients, publicationRecipients } from '../recipients.ts';
import { type Inventory, readInventory } from '../stages.ts';
import { withPeriods } from '../wording.ts';

type Deps = { readonly config: Config; readonly db: Pool };

/** The consórcio's tables are in a database of their own, or beside Lastro's. */
const usesConsorcio = async ({ config, db }: Deps): Promise<boolean> =>
  config.CONSORCIO_URL !== undefined ||
  (await db.query("SELECT FROM pg_namespace WHERE nspname = 'consorcio'")).rowCount === 1;

const activitiesOf = ({ activities }: Inventory, config: Config, hasConsorcio: boolean) =>
  activities
    .filter(({ name }) => name !== 'consorcio' || hasConsorcio)
    .map(({ tables, external, store, pt: _, ...activity }) => ({
      ...activity,
      retention: withPeriods(activity.retention, config),
      columns: [
        ...Object.entries(tables).flatMap(([table, declared]) =>
          treatments.flatMap((erasure) => declared[erasure].map((column) => ({ table, column, erasure }))),
        ),
        ...Object.entries(external).flatMap(([table, columns]) =>
          columns.map((column) => ({ table, column, erasure: 'kept' as const })),
        ),
      ],
      store: store.filter(({ erasure }) => erasure !== 'plain'),
    }))
    .filter(({ columns, store }) => columns.length + store.length > 0);

const columnOf = (column: string, { shown, erase, retain, ground }: PersonalColumn) => ({
  column,
  shown,
  erase: erase ?? null,
  retention: retain ? `${plainCount(retain.days, 'day')} after ${retain.from}` : null,
  retain: retain ?? null,
  ground: ground ?? null,
});

const lakeTablesOf = async ({ config, db }: Deps, { lake, publications }: Inventory) => {
  const policies = await configuredPolicies(config, db);

  return lake.map(({ table: name, policy, undeclared, rules, keptWith, derivedFrom, sourceGrounds }) => ({
    table: name,
    about: policy.closed ?? policy.about,
    readers: typeof policy.readers === 'string' ? policy.readers : policy.readers.areas.join(', '),
    purposes: policy.purposes.map((purpose) => policies.purposes[purpose] ?? purpose),
    stated: statedProcessing(policies, name, policy),
    columns: [...policy.personal].map(([column, declared]) => columnOf(column, declared)),
    undeclared,
    rules,
    keptWith,
    derivedFrom,
    ...(sourceGrounds.length > 0 && { sourceGrounds }),
    publications: publications.filter((each) => each.tables.includes(name)).map((each) => each.name),
  }));
};

/** Collects the record of processing activities (LGPD, art. 37), with the periods and recipients of this installation. */
export const readProcessingRecord = async (deps: Deps) => {
  const { config, db } = deps;
  const inventory = await readInventory(deps);

  return {
    controller: config.BANK_NAME,
    activities: activitiesOf(inventory, config, await usesConsorcio(deps)),
    areas: await readRetention(db),
    tablePeriods: await configuredPeriods({ config, pool: db }),
    recipients: [...(await allRecipients(db, config)), ...publicationRecipients(inventory.publications)],
    lake: await lakeTablesOf(deps, inventory),
    /** The bank's tables with no declared personal column, and no CPFs in a sample. */
    otherTables: inventory.otherTables,
  };
};

export type ProcessingRecord = Awaited<ReturnType<typeof readProcessingRecord>>;
