// A row may name a held person or company only by a keyed hash of their document: a pseudonym in a saved query result,
// or an opaque id in batch scores. A pseudonym depends on its reader's area, so the rows say which ones to compute.

import { quoteText } from '../../../platform/duckdb/session.ts';
import { ExpectedError } from '../../../platform/errors.ts';
import { type Hold, isOnParty } from '../../../platform/privacy/holds.ts';
import { personIds } from '../../../platform/privacy/person-ids.ts';
import { planFiles, type ScanPlan } from '../../iceberg/scan/scan.ts';
import type { Table } from '../../iceberg/table.ts';
import { pseudonymsOf } from '../../policies/pseudonyms.ts';
import { queryPlans } from '../../scan-groups.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { pseudonymsSql } from '../erasure/mentions.ts';

const opaquePrefix = 'pes_';
const hashLength = 20;

/** Returns what precedes the hash in the rows' pseudonyms: an area and a hyphen, or `opaquePrefix`. */
const findPrefixes = async (deps: LakeDeps, plans: readonly ScanPlan[]): Promise<Set<string>> => {
  const found = await queryPlans<{ __prefix: string }>(
    deps,
    plans,
    (rows, fields) =>
      `SELECT DISTINCT CASE WHEN __found[-${hashLength + 1}] = '-' THEN __found[:-${hashLength + 1}]
         ELSE ${quoteText(opaquePrefix)} END AS __prefix
       FROM (SELECT unnest(${pseudonymsSql(fields)}) AS __found FROM ${rows})`,
  );
  return new Set(found.map((row) => row.__prefix));
};

/**
 * Returns the ids of the holds on people and companies, by each pseudonym or opaque id that they may have in these
 * tables or scans. It reads nothing unless a person or a company is held.
 * @throws ExpectedError if the rows have pseudonyms, and this process has no PERSON_ID_KEY
 */
export const findHeldPseudonyms = async (
  deps: LakeDeps,
  holds: readonly Hold[],
  sources: readonly (Table | ScanPlan)[],
): Promise<Record<string, string>> => {
  const held = holds.filter(isOnParty);
  if (held.length === 0) {
    return {};
  }

  const plans: ScanPlan[] = [];
  for (const source of sources) {
    plans.push('files' in source ? source : await planFiles(deps.lake, source));
  }

  const prefixes = [...(await findPrefixes(deps, plans))];
  const keys = deps.policies.personIdKeys?.() ?? [];
  if (prefixes.length > 0 && keys.length === 0) {
    throw new ExpectedError(
      "rows with pseudonyms may be under a legal hold: set the installation's PERSON_ID_KEY, so that Lastro can tell whose they are",
      1,
    );
  }

  const namesOf = (document: string, prefix: string): string[] =>
    prefix === opaquePrefix
      ? keys.map((key) => personIds(Buffer.from(key, 'hex'))(document))
      : pseudonymsOf(deps.policies, prefix.slice(0, -1), document);

  return Object.fromEntries(
    held.flatMap(({ id, subject }) =>
      prefixes.flatMap((prefix) => namesOf(subject, prefix)).map((name) => [name, id]),
    ),
  );
};
