import { readJsonText } from '../../shared/json-text.ts';
import type { QuorumInput, Violation } from '../contract.ts';
import { namesIn } from '../explain/named-ids.ts';
import { asRecord } from '../input/values.ts';
import { parseCase, stamped } from '../new-case.ts';
import { bandFindings } from './bands.ts';
import { endingFindings } from './endings.ts';
import type { Finding, LintSubject, Severity } from './finding.ts';
import { redundancyFindings, satisfactionFindings } from './satisfaction.ts';
import { structureFindings } from './structure.ts';

export type LintOptions = {
  /** How far ahead to check for expiries, in 24-hour days. */
  days: number;
};

const rank: Record<Severity, number> = { error: 0, warning: 1, info: 2 };

/**
 * Finds current and upcoming problems in a party's rules. Wherever possible, the checks use the engine itself
 * (whether a rule is satisfiable, whether an alternative is redundant, what an expiry changes), on sample
 * acts for every band, channel and product that the rules distinguish. Channel access is ignored. Pure.
 * Findings are sorted by severity, then by pointer.
 */
export const lintRules = (subject: LintSubject, options: LintOptions): Finding[] =>
  findingsOf(stamped(subject), options);

const findingsOf = (subject: LintSubject, { days }: LintOptions): Finding[] =>
  [
    ...structureFindings(subject),
    ...bandFindings(subject),
    ...satisfactionFindings(subject),
    ...redundancyFindings(subject),
    ...endingFindings(subject, days),
  ].sort((a, b) => rank[a.severity] - rank[b.severity] || byPointer(a.pointer, b.pointer));

let collator: Intl.Collator | undefined;

/** Compares JSON pointers, with array indexes in numeric order. `localeCompare` would build a collator each time. */
const byPointer = (a: string, b: string): number => {
  collator ??= new Intl.Collator('en', { numeric: true });
  return collator.compare(a, b);
};

export type ParsedLintSubject = { ok: true; subject: LintSubject } | { ok: false; violations: Violation[] };

/**
 * Parses `{ groups, rules, people?, at? }`, or a whole quorum input, with the engine's parser, so that
 * violations match those of a decision.
 * @param at overrides the document's instant; `now` is used if neither is given.
 */
export const parseLintSubject = (
  text: string,
  { at, now }: { at?: string; now: string },
): ParsedLintSubject => {
  const read = readJsonText(text);
  if (!read.readable) return { ok: false, violations: read.violations };
  const given = asRecord(read.value);
  if (!given)
    return {
      ok: false,
      violations: [{ pointer: '', message: 'expected an object with "groups" and "rules"' }],
    };
  const parsed = parseCase({
    act: { power: 'lint', amountCents: null, channel: 'lint' },
    // A placeholder, because `excludesRequester` is rejected in an input without a requester.
    requester: 'lint',
    requiresChannelAccess: false,
    // Rules may be linted before any data on people exists; everyone named is then assumed to be eligible.
    people: namesIn(given, ['person', 'mandatory', 'notTogether']).map((id) => ({ id })),
    ...given,
    at: at ?? given.at ?? now,
  });
  const violations = [...read.violations, ...(parsed.ok ? [] : parsed.violations)];
  if (!parsed.ok || violations.length > 0) return { ok: false, violations };
  return { ok: true, subject: subjectOf(parsed.input) };
};

const subjectOf = ({ version, at, facts, groups, rules, people }: QuorumInput): LintSubject => ({
  version,
  at,
  facts,
  groups,
  rules,
  people,
});
