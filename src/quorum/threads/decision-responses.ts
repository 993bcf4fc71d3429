import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { maxViolations } from '../../platform/http/problem.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { readJsonText } from '../../shared/json-text.ts';
import type { QuorumInput, QuorumOutput, Violation } from '../contract.ts';
import { decide } from '../engine/engine.ts';
import { type Explained, type ExplainOptions, explainInParts, present } from '../explain/explain.ts';
import type { Presentation } from '../explain/presentation-schema.ts';
import { parseInput } from '../input/parse.ts';
import { decideNewCase, parseCase } from '../new-case.ts';

/** The response to a request body: RFC 8785 text, or why the body as a whole is invalid. */
export type BodyResponse = { text: string } | { refused: Violation[] } | { unreadable: string };

/** A decision, with its input as canonical JSON. */
export type Decided = { input: string; output: QuorumOutput };

/** A finished decision, with the options for its explanation, such as the language and display names. */
export type DecisionToExplain = ExplainOptions & Decided;

export const explainDecision = ({ input, output, ...options }: DecisionToExplain): Explained =>
  explainInParts(JSON.parse(input) as QuorumInput, output, options);

export const presentDecision = ({ input, output, ...options }: DecisionToExplain): Presentation =>
  present(JSON.parse(input) as QuorumInput, output, options);

/** Validates and decides an input, or returns null if it is invalid. `text` is its canonical JSON. */
export const decideInput = (input: QuorumInput, text = canonicalJson(input)): Decided | null => {
  const parsed = parseInput(input);
  return parsed.ok ? { input: text, output: decide(parsed.input, `sha256:${hash('sha256', text)}`) } : null;
};

/** Like `decideInput`, for a worker thread. Unlike a request body, the input is not stamped with a version. */
export const decideText = (text: string): BodyResponse => {
  const decided = decideInput(JSON.parse(text) as QuorumInput, text);
  return decided ? { text: canonicalJson(decided.output) } : { refused: [] };
};

const maxCases = 1_000;

/**
 * Maximum violations collected while parsing the JSON text; at this count the whole body is rejected. A
 * hostile body could repeat a key millions of times.
 */
const maxInText = 10_000;

/**
 * Decides one case, or a batch of at most 1,000. Any other body is rejected with only its first hundred
 * violations, since the main thread would take longer to receive a million than this worker thread takes to
 * find them.
 */
export const decideBody = (body: Uint8Array): BodyResponse => {
  // Rejects invalid UTF-8, because replacing bad bytes, as decoders do by default, would give two different
  // bodies the same hash.
  if (!isUtf8(body)) return { unreadable: 'The body is not UTF-8.' };
  const { value, violations, readable } = readJsonText(Buffer.from(body).toString(), {
    maxViolations: maxInText,
  });
  const isRead = readable && violations.length < maxInText;
  const answer = !isRead
    ? { refused: violations }
    : isBatch(value)
      ? decideBatch(value, violations)
      : decideCase(value, violations);
  return 'refused' in answer ? { refused: answer.refused.slice(0, maxViolations) } : answer;
};

const isBatch = (value: unknown): value is { cases: unknown } =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, 'cases');

type CaseAnswer = { text: string } | { refused: Violation[] };

const decideBatch = (batch: { cases: unknown }, read: readonly Violation[]): CaseAnswer => {
  const { cases } = batch;
  const { outside, byCase } = sortByCase(read);
  const refused = [...outside, ...violationsOf(batch)];
  if (!Array.isArray(cases) || refused.length > 0) return { refused };
  const answers = cases.map((input, index) => {
    const answer = decideCase(input, byCase.get(index) ?? []);
    if ('text' in answer) return answer.text;
    return canonicalJson({ error: { violations: answer.refused.slice(0, maxViolations) } });
  });
  return { text: `{"decisions":[${answers.join(',')}]}` };
};

const violationsOf = (batch: { cases: unknown }): Violation[] => {
  const violations: Violation[] = [];
  for (const key of Object.keys(batch))
    if (key !== 'cases')
      violations.push({ pointer: `/${key}`, message: 'expected only "cases" in a batch, found another key' });
  const { cases } = batch;
  if (!Array.isArray(cases)) violations.push({ pointer: '/cases', message: 'expected an array of inputs' });
  else if (cases.length > maxCases)
    violations.push({
      pointer: '/cases',
      message: `expected at most ${maxCases} cases, found ${cases.length}`,
    });
  return violations;
};

/**
 * Splits the JSON parser's violations into those of the batch itself and those of each case, with pointers
 * relative to the case.
 */
const sortByCase = (
  read: readonly Violation[],
): { outside: Violation[]; byCase: ReadonlyMap<number, Violation[]> } => {
  const outside: Violation[] = [];
  const byCase = new Map<number, Violation[]>();
  for (const { pointer, message } of read) {
    const [, index, inside = ''] = /^\/cases\/(\d+)(\/.*)$/s.exec(pointer) ?? [];
    if (index === undefined) {
      outside.push({ pointer, message });
      continue;
    }
    const own = byCase.get(Number(index)) ?? [];
    own.push({ pointer: inside, message });
    byCase.set(Number(index), own);
  }
  return { outside, byCase };
};

/** Validates and decides one case. @param read violations that the JSON parser already found in it. */
const decideCase = (input: unknown, read: Violation[]): CaseAnswer => {
  // `parseCase` would parse a string as JSON text, so a string is JSON-encoded first, and is then rejected
  // for not being an object.
  const parsed = parseCase(typeof input === 'string' ? JSON.stringify(input) : input);
  if (parsed.ok && read.length === 0) return { text: canonicalJson(decideNewCase(parsed.input)) };
  return { refused: [...read, ...(parsed.ok ? [] : parsed.violations)] };
};
