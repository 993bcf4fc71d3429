import { createHash } from 'node:crypto';
import { writeCanonicalJson } from '../../shared/canonical-json.ts';
import type { QuorumInput, QuorumOutput } from '../contract.ts';
import { prepare } from './prepare.ts';
import { openPermissionSearch } from './search/permissions/search.ts';
import { openRestrictionSearch } from './search/restrictions/search.ts';
import { toVersion2 } from './upgrade-input.ts';
import {
  type Decision,
  decideBySearch,
  describeEligibility,
  type Eligibility,
  type Method,
} from './verdict.ts';
import { decidePrepared } from './version-1.ts';

/**
 * The search for each contract version. Version 1 has other rules of eligibility too, and is in `version-1.ts`. All
 * stay in use, because a certificate is verified by deciding its input again.
 */
const methods: Record<NonNullable<QuorumInput['version']>, Method> = {
  2: { openSearch: openPermissionSearch, engineVersion: '2' },
  3: { openSearch: openRestrictionSearch, engineVersion: '3' },
};

/**
 * Decides whether the people of an input may jointly sign its act. Pure: the same input gives the same
 * output, byte for byte in canonical JSON. The input must have passed `parseInput`; an unknown person or
 * group, or an invalid date, throws a TypeError.
 * @param inputHash the hash of the input, if it is already known
 */
export const decide = (input: QuorumInput, inputHash = hashOf(input)): QuorumOutput => {
  const { engineVersion, ...decision } = decideUnhashed(input);
  return { ...decision, inputHash, engineVersion };
};

/** Like `decide`, but omits the input hash, which takes most of the time for large inputs. */
export const decideUnhashed = (input: QuorumInput): Decision =>
  input.version ? decideBySearch(input, methods[input.version]) : decidePrepared(prepare(input));

/** `sha256:` and the hash, in lower-case hex, of the canonical form of the input as received. */
export const hashOf = (input: QuorumInput): string => {
  const hash = createHash('sha256');
  writeCanonicalJson(input, (part) => hash.update(part));
  return `sha256:${hash.digest('hex')}`;
};

/** Returns the `people` and `memberships` of a case's decision in version 2 or 3, without searching for coalitions. */
export const standingOf = (input: QuorumInput): Eligibility =>
  describeEligibility(toVersion2(input), methods[input.version ?? 2]);
