import { readJsonText } from '../../shared/json-text.ts';
import type { ViolationDetail } from '../../shared/wording/violations/violations.ts';
import type { QuorumInput, Violation } from '../contract.ts';
import { checkReferences } from './references.ts';
import { checkShape } from './shape.ts';
import { asRecord, checkValues } from './values.ts';

export type ParsedInput = { ok: true; input: QuorumInput } | { ok: false; violations: Violation[] };

/** Returns the violations of a quorum input, with a code for each mistake that a form can make. */
export const checkInput = (value: unknown): (Violation & ViolationDetail)[] => {
  const violations: (Violation & ViolationDetail)[] = [];
  if (!checkValues(value, violations)) return violations;

  checkShape(value, violations);
  checkReferences(value, violations);
  return violations;
};

/**
 * Parses and validates a quorum input, from JSON text or from an already parsed value (in which duplicate
 * keys can no longer be detected). An invalid input is rejected with all violations, each with a JSON pointer
 * and what was expected and found. A valid input is returned unchanged, without defaults, so that its hash is
 * that of what was sent.
 * @param defaultVersion the contract version by which an input without `version` is checked, instead of 1
 */
export const parseInput = (source: unknown, { defaultVersion }: { defaultVersion?: 2 } = {}): ParsedInput => {
  const violations: Violation[] = [];
  let value = source;
  if (typeof source === 'string') {
    const read = readJsonText(source);
    if (!read.readable) return { ok: false, violations: read.violations };
    value = read.value;
    violations.push(...read.violations);
  }

  const record = asRecord(value);
  const checked =
    defaultVersion && record && record.version === undefined ? { ...record, version: defaultVersion } : value;
  for (const { pointer, message } of checkInput(checked)) violations.push({ pointer, message });

  // Every field has just been validated, so the cast to QuorumInput is safe.
  return violations.length === 0 ? { ok: true, input: value as QuorumInput } : { ok: false, violations };
};
