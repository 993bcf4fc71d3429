import { existsSync } from 'node:fs';
import { orderTransforms, parseTableName } from '../lake/lake.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Consolidation } from './declared.ts';
import { domainDefinition } from './domains/definition.ts';
import { type Domain, loadDomains } from './domains/models.ts';
import { currentFolder } from './domains/stored-folder.ts';
import { type EventSchemas, loadEventSchemas } from './parsing/event-schemas.ts';
import { parsePartitionBy } from './writing/tables.ts';

/**
 * Checks a consolidation's options, and loads its domains. Returns undefined for a stored schedule whose folder is
 * on another machine.
 * @throws ExpectedError
 */
export const domainsOf = async ({ input, isDeclared }: Consolidation): Promise<Domain[] | undefined> => {
  parseTableName(input.table);
  if (input.partition !== undefined) parsePartitionBy(input.partition);
  if (input.domains === undefined) return [];

  const folder = currentFolder(input.domains);
  return isDeclared || existsSync(folder) ? loadDomains(folder) : undefined;
};

/**
 * Loads the schemas of a consolidation's events, unless they are a stored schedule's and on another machine.
 * @throws ExpectedError
 */
export const schemasOf = async ({ input, isDeclared }: Consolidation): Promise<EventSchemas | undefined> => {
  if (input.schema === undefined) return undefined;

  const path = currentFolder(input.schema);
  return isDeclared || existsSync(path) ? loadEventSchemas(path) : undefined;
};

/**
 * Checks a consolidation's options, its schemas and its domains' syntax, without a lake. Trino's dialect is not parsed.
 * @throws ExpectedError
 */
export const checkConsolidation = async (consolidation: Consolidation): Promise<void> => {
  const domains = (await domainsOf(consolidation)) ?? [];
  await schemasOf(consolidation);
  await using session = await openDuckDb();

  const definitions = domains.map((domain) => domainDefinition(consolidation.input.table, domain));
  const faults = (await orderTransforms(session.connection, definitions)).flatMap(({ fault }) => fault ?? []);
  if (faults.length > 0) throw new ExpectedError(faults.join('; '));
};
