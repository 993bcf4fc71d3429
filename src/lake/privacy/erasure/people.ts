import { join } from 'node:path';
import type { Pool } from 'pg';
import { workFolder } from '../../../platform/cli/temp-dir.ts';
import type { Config } from '../../../platform/config.ts';
import { openStream } from '../../../platform/duckdb/stream.ts';
import { openLakeCache } from '../../file-cache.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import type { Lake } from '../../iceberg/table.ts';
import { rawLayouts } from '../../layouts/layouts.ts';
import { rawKindOf, sideTableOf } from '../../layouts/side-tables.ts';
import { openSession } from '../../limits.ts';
import { governedTables } from '../../policies/decide.ts';
import { configuredPolicies } from '../../policies/policies.ts';
import { scanPlan } from '../../scan.ts';
import { inGroups } from '../../scan-groups.ts';
import type { LakeDeps } from './contract.ts';
import { candidatesSql } from './mentions.ts';
import { declaredSubjects, isLink } from './subjects.ts';

/** Runs `work` with the dependencies of an erasure or a search for a person, and closes them afterwards. */
export const withLakeDeps = async <T>(
  { config, pool, lake }: { config: Config; pool: Pool; lake: Lake },
  work: (deps: LakeDeps) => Promise<T>,
): Promise<T> => {
  const policies = await configuredPolicies(config, pool);
  await using session = await openSession(lake, { temporaryParent: await workFolder(config.LASTRO_HOME) });
  const files = await openLakeCache(lake, join(session.folder, 'cache'));
  return await work({ lake, pool, session, files, policies });
};

/**
 * Yields CPF-like values, normalised to eleven digits, from the columns declared for erasure (`erase`
 * setting), and from the quarantined rows of tables that have such columns.
 */
export async function* declaredCpfs(deps: LakeDeps): AsyncGenerator<string[]> {
  const tables = await governedTables(deps.lake, deps.policies);
  const declaring = tables.filter(
    ({ table, policy }) => declaredSubjects(policy, currentSchema(table.metadata)).length > 0,
  );
  for (const { name: tableName, table, policy } of tables) {
    const side = sideTableOf(tableName, table.metadata.properties);
    const isQuarantine = side?.kind === 'raw' && declaring.some(({ name }) => name === side.of);
    const schema = currentSchema(table.metadata);
    const columns = declaredSubjects(policy, schema)
      .filter((subject) => !isLink(subject))
      .map(({ column }) => column);
    const raw = rawKindOf(table);
    if (isQuarantine && raw) columns.push(...rawLayouts[raw].content);
    const fields = schema.fields.filter(({ name }) => columns.includes(name.toLowerCase()));
    if (fields.length === 0) continue;
    const plan = await planFiles(deps.lake, table);
    for (const files of inGroups(deps, plan.files)) {
      using rows = await scanPlan(deps, { ...plan, files: files.map(({ file }) => ({ file, deletes: [] })) });
      await using found = await openStream(
        deps.session.connection,
        `SELECT DISTINCT lpad(n::VARCHAR, 11, '0')
         FROM (SELECT unnest(${candidatesSql(fields)}) AS n FROM ${rows.relation}) WHERE n IS NOT NULL`,
      );
      for await (const batch of found.yieldRows()) yield batch.map(([cpf]) => String(cpf));
    }
  }
}
