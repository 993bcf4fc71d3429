import { localUser } from '../../platform/cli/local-user.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { isReadOnlyError } from '../../platform/postgres/connection.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { isWriteRefused } from '../../platform/postgres/read-only.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { maskText } from '../../shared/mask.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Guard } from '../query/guard.ts';
import { guardTables, type PersonalRead } from './guard-tables.ts';

type Trail = { readonly db: Db; readonly clock: () => Date };

/** Returns a function that records in the audit trail who read personal columns, and with which query. */
export const recordPersonalRead =
  ({ db, clock }: Trail, { sql, ...who }: { by: string; requestId?: string; sql?: string }) =>
  ({ table, ...read }: PersonalRead): Promise<void> =>
    recordAudit(db, {
      at: clock(),
      ...who,
      action: 'lake.read_personal',
      resource: table,
      detail: { ...read, ...(sql === undefined ? {} : { sql: maskText(sql).slice(0, 2_000) }) },
    });

/**
 * The guard for CLI queries. The CLI user already has the database credentials, so nothing is restricted, but
 * reads of personal columns are audited.
 */
export const guardForTerminal = (policies: Policies, trail: Trail): Guard => {
  const record = recordPersonalRead(trail, { by: `local:${localUser()}` });
  const recordOrRefuse = (read: PersonalRead): Promise<void> =>
    record(read).catch((error: unknown) => {
      throw isWriteRefused(error) ? notAudited(read, error) : error;
    });

  return guardTables(
    policies,
    {
      scopes: new Set(['admin']),
      areas: new Set(['*']),
      granted: { has: () => true },
      readsUndeclared: true,
    },
    recordOrRefuse,
  );
};

const notAudited = ({ table, columns }: PersonalRead, refusal: unknown): ExpectedError => {
  const [writer, remedy] = isReadOnlyError(refusal)
    ? ['a replica or read-only connection', 'connect to the primary']
    : ['this database role', 'use a role that can write'];

  return new ExpectedError(
    `reads of the personal columns of ${table} (${columns.join(', ')}) are audited, and ${writer} cannot ` +
      `write to the audit trail. Leave out those columns, or ${remedy}.`,
    1,
  );
};
