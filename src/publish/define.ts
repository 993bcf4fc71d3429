import type { Pool } from 'pg';
import { areaIdPattern, isTableName } from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { recordCallers } from '../platform/identity/known-callers.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { newId } from '../shared/ids.ts';
import { type ColumnDeps, columnsOf, maxNameBytes } from './columns.ts';
import { type PlanDeps, planPublication, targetName } from './plan.ts';
import {
  clientOf,
  completeRemoval,
  earlierId,
  findPublication,
  type Publication,
  requirePublication,
  savePublication,
} from './publications.ts';
import { inTarget, refuseForeignTables } from './target.ts';

type Definition = Omit<Publication, 'id'>;

const checkNames = ({ name, area, tables }: Definition): void => {
  if (!/^(?!pg_)[a-z][a-z0-9_]{0,62}$/.test(name))
    throw new ExpectedError(
      `expected a publication's name in lower case, such as credito, since it names a schema; found ${JSON.stringify(name)}`,
    );
  if (!areaIdPattern.test(area))
    throw new ExpectedError(`--area: expected one area, such as CRD01, found ${JSON.stringify(area)}`);

  for (const table of tables) {
    if (!isTableName(table))
      throw new ExpectedError(`expected a table as namespace.table, found ${JSON.stringify(table)}`);
    if (Buffer.byteLength(table) > maxNameBytes)
      throw new ExpectedError(`${table}: PostgreSQL allows names of at most ${maxNameBytes} bytes`);

    const twin = tables.find((other) => other !== table && targetName(other) === targetName(table));
    if (twin)
      throw new ExpectedError(
        `${table} and ${twin} would both be ${targetName(table)}; publish them separately`,
      );
  }
};

const checkTables = async (deps: PlanDeps & ColumnDeps, publication: Publication): Promise<void> => {
  const plan = await planPublication(deps, publication);
  const refusals = plan.tables.flatMap(({ source, withheld }) =>
    withheld === null ? [] : `${source} cannot be published: ${withheld}`,
  );
  if (refusals.length > 0) throw new ExpectedError(refusals.join('\n'));

  const known = new Set<string>();
  for (const table of plan.tables)
    for (const column of (await columnsOf(deps, plan, table)).all) known.add(`${table.source}.${column}`);

  const unknown = publication.personal.find((column) => !known.has(column.toLowerCase()));
  if (unknown !== undefined)
    throw new ExpectedError(
      `--personal: expected a column of a published table, as namespace.table.column; found ${JSON.stringify(unknown)}`,
    );
};

/**
 * Creates a publication or replaces its definition. It copies nothing.
 * @throws ExpectedError, and stores nothing, if the area may not read a table or the database does not suit
 */
export const definePublication = async (
  deps: PlanDeps & ColumnDeps & { readonly db: Pool },
  definition: Definition,
  by: string,
): Promise<void> => {
  const { db, lake, config } = deps;
  const { name, ...detail } = definition;
  checkNames(definition);

  const existing = await findPublication(db, name);
  if (existing && existing.connection !== definition.connection)
    throw new ExpectedError(
      `${name} is published to ${existing.connection}; remove it first, or use another name`,
    );

  const at = lake.clock();
  const publication = { ...definition, id: (await earlierId(db, name)) ?? newId('pub', at) };
  await checkTables(deps, publication);
  await inTarget(config, publication, (target) =>
    refuseForeignTables(target, definition.tables.map(targetName)),
  );

  await transaction(db, async (tx) => {
    await savePublication(tx, publication);
    await recordCallers(tx, [{ clientId: clientOf(publication), subject: clientOf(publication) }]);
    await recordAudit(tx, { at, by, action: 'publication.set', resource: name, detail });
  });
};

/**
 * Takes all tables out of a publication, so that its next refresh removes the copy and then the publication.
 * @param forget removes the publication at once, and leaves its copy as it is
 */
export const beginRemoval = (
  db: Pool,
  name: string,
  { by, at, forget }: { readonly by: string; readonly at: Date; readonly forget: boolean },
): Promise<void> =>
  transaction(db, async (tx) => {
    await savePublication(tx, { ...(await requirePublication(tx, name)), tables: [], personal: [] });
    if (forget) await completeRemoval(tx, name);
    await recordAudit(tx, { at, by, action: 'publication.remove', resource: name, detail: { forget } });
  });
