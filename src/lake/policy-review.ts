import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { declaredReaders } from './iceberg/governance.ts';
import type { Policies } from './iceberg/policy-schema.ts';
import type { Lake } from './iceberg/table.ts';
import { openConfiguredLake } from './open-lake.ts';
import { factsOf, type GovernedTable, governedLake } from './policies/decide.ts';
import { nearMissesOf } from './policies/misspelt-entries.ts';
import { configuredPolicies, unmatchedEntries } from './policies/policies.ts';

/** The findings of a policy review that need an operator's attention. */
export type PolicyReview = {
  /** Tables of release 0.2 or another engine, which only administrators read until they are given readers. */
  readonly withoutReaders: readonly string[];
  /**
   * SQL models that cannot inherit the masks or row filters of their source tables, so that only
   * administrators may read them.
   */
  readonly closed: readonly string[];
  /** A sentence for each table that Lastro cannot read. */
  readonly unreadable: readonly string[];
  /** Entries of LAKE_POLICIES that match no table. */
  readonly unmatched: readonly string[];
  /** Those of them that are spelt almost like a table which lacks their protection, as `entry (table)`. */
  readonly misspelt: readonly string[];
};

const lacksReaders = ({ name, table, policy }: GovernedTable): boolean =>
  /^(silver|gold)\./.test(name) &&
  declaredReaders(table.metadata.properties) === 'legacy' &&
  policy.readers === 'admin' &&
  policy.readersEntry === undefined;

export const reviewPolicies = async (lake: Lake, policies: Policies): Promise<PolicyReview> => {
  const { governed: tables, unreadable } = await governedLake(lake, policies);
  const names = [...tables, ...unreadable].map(({ name }) => name);
  const unmatched = unmatchedEntries(policies, names);
  const known = new Map(tables.map(({ name, table }) => [name, factsOf(table)]));

  return {
    withoutReaders: tables.filter(lacksReaders).map(({ name }) => name),
    closed: tables.flatMap(({ name, policy }) => (policy.closed && !policy.isRaw ? [name] : [])),
    unreadable: unreadable.map(({ problem }) => problem),
    unmatched,
    misspelt: tables
      .flatMap(({ name }) => nearMissesOf(policies, name, known))
      .filter(({ entry }) => unmatched.includes(entry))
      .map(({ entry, table }) => `${entry} (${table})`),
  };
};

/** `reviewPolicies` of the configured lake, for `lastro doctor`. */
export const reviewConfiguredPolicies = async (config: Config, pool: Pool): Promise<PolicyReview> => {
  const { lake, close } = await openConfiguredLake({ config, pool });
  try {
    return await reviewPolicies(lake, await configuredPolicies(config, pool));
  } finally {
    await close();
  }
};
