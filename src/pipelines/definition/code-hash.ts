import { createHash } from 'node:crypto';
import { z } from 'zod';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { Check, Gold, Pipeline } from './declaration.ts';

/** Converts a value to hashable JSON: functions become their source text, and zod types their JSON Schema. */
const plain = (value: unknown): unknown => {
  if (typeof value === 'function') return `function ${value.toString()}`;
  if (value instanceof z.ZodType) return z.toJSONSchema(value, { unrepresentable: 'any' });
  if (value instanceof Date) return value.toISOString();
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, member]) => (member === undefined ? [] : [[key, plain(member)]])),
    );
  }
  return value;
};

export const hashDefinition = (value: unknown): string =>
  createHash('sha256')
    .update(canonicalJson(plain(value)))
    .digest('hex')
    .slice(0, 24);

const withoutSeverity = (check: Check): object => ({ ...check, severity: undefined });

/** Hashes the parts of a check that determine its outcome. */
export const checkHash = (check: Check): string => hashDefinition(withoutSeverity(check));

/**
 * Hashes the parts of a pipeline that turn responses into silver rows. The source URL, schedule, quarantine
 * limit (`budget`) and minimum record count (`expects`) are excluded, so changing them triggers no rebuild.
 */
export const silverHash = ({ silver, source, checks, zone }: Pipeline): string => {
  const { budget: _budget, expects: _expects, partition: _partition, parentKey, ...rest } = silver;
  const model = { ...rest, parentKey: parentKey || undefined };
  const quarantining = (checks ?? []).filter(({ onFail }) => onFail === 'quarantine').map(withoutSeverity);
  return hashDefinition({ model, records: source.records ?? null, quarantining, zone });
};

/** Hashes a whole definition, except the values of its headers, which may differ in every process. */
export const definitionHash = ({ source, ...rest }: Pipeline): string =>
  hashDefinition({
    ...rest,
    source: source.kind === 'http' ? { ...source, headers: Object.keys(source.headers ?? {}) } : source,
  });

/** Hashes the order of silver's columns and its partitioning, which `silverHash` leaves out. */
export const layoutHash = ({ silver }: Pipeline): string =>
  `${hashDefinition(Object.keys(silver.columns))}.${hashDefinition(silver.partition ?? null)}`;

/**
 * Hashes the parts of a gold model that determine its rows. The SQL dialect is included only if it is
 * `trino`, since no other value can affect the rows.
 */
export const goldQueryHash = ({ sql, key, incremental, dialect, zone }: Gold): string =>
  hashDefinition({
    sql,
    key,
    incremental: incremental ?? null,
    dialect: dialect === 'trino' ? dialect : undefined,
    zone,
  });

/**
 * Hashes a gold model's query, and appends a hash of its data tests, so that adding a test triggers a refresh
 * that runs it.
 */
export const goldHash = (gold: Gold): string =>
  gold.tests?.length ? `${goldQueryHash(gold)}.${hashDefinition(gold.tests)}` : goldQueryHash(gold);
