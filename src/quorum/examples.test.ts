import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { decide, parseInput } from '../library/quorum.ts';

const document = readFileSync(new URL('../../examples/quorum/README.md', import.meta.url), 'utf8');

/** The title, input and expected decision of each worked example in `examples/quorum/README.md`. */
const examples = [
  ...document.matchAll(
    /^## (.+)$[\s\S]*?^```json case\n([\s\S]*?)^```[\s\S]*?^```json decision\n([\s\S]*?)^```/gm,
  ),
].map(([, title = '', input = '', decision = '']) => ({ title, input, decision }));

describe('the worked examples of examples/quorum/README.md', () => {
  it('the documentation page of quorum examples contains ten worked examples, each with an input and a decision', () => {
    expect(examples).toHaveLength(10);
  });

  it.each(examples)('decides the worked example as documented: $title', ({ input, decision }) => {
    const parsed = parseInput(input);
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
    const decided: Record<string, unknown> = decide(parsed.input);
    const expected: Record<string, unknown> = JSON.parse(decision);
    for (const [field, value] of Object.entries(expected)) expect(decided[field], field).toEqual(value);
  });
});
