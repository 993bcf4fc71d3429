import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { QuorumInput, QuorumOutput } from '../contract.ts';
import { decide } from '../engine/engine.ts';
import { parseInput } from '../input/parse.ts';
import { explain, explainInParts, languages } from './explain.ts';

const folder = new URL('../../../test/fixtures/quorum/explain/', import.meta.url);
const cases = readdirSync(folder)
  .filter((file) => file.endsWith('.json'))
  .map((file) => file.replace('.json', ''));

const names = { p1: 'Ana Lima', p2: 'Bruno Sá', p4: 'Davi Reis', p5: 'Eva Luz' };

const read = (name: string): QuorumInput => {
  const parsed = parseInput(readFileSync(new URL(`${name}.json`, folder), 'utf8'));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
  return parsed.input;
};

const linesOf = (text: string): string[] => text.split('\n');

describe('explain', () => {
  for (const name of cases)
    for (const language of languages)
      it(`the explanation of the quorum decision for the example case "${name}" in ${language} matches its stored snapshot`, async () => {
        const input = read(name);
        const text = explain(input, decide(input), { language, names });
        await expect(text).toMatchFileSnapshot(new URL(`${name}.${language}.txt`, folder).pathname);
      });

  it('summarises why people cannot sign, and how to fix it, in short rows that match the stored snapshot in both languages', async () => {
    const rows = cases.flatMap((name) => {
      const input = read(name);
      const output = decide(input);
      return languages.flatMap((language) => {
        const { people, remedies } = explainInParts(input, output, { language, names });
        return [
          `${name}, ${language}`,
          ...Object.entries(people).flatMap(([id, { impediments }]) =>
            impediments.map((text) => `  ${id}: ${text}`),
          ),
          ...remedies.map(
            ({ steps }, index) => `  ${index + 1}. ${steps.map(({ text }) => text).join(' + ')}`,
          ),
        ];
      });
    });
    await expect(`${rows.join('\n')}\n`).toMatchFileSnapshot(new URL('rows.txt', folder).pathname);
  });

  it.each(cases)(
    'the explanation of the case "%s" has the same line structure in Portuguese and English',
    (name) => {
      const input = read(name);
      const output = decide(input);
      const [portuguese = '', english = ''] = languages.map((language) =>
        explain(input, output, { language }),
      );
      const outline = (text: string): string[] =>
        linesOf(text).map((line) => /^(\s*(?:-|\d+\.)?)/.exec(line)?.[1] ?? '');
      expect(outline(english)).toEqual(outline(portuguese));
    },
  );

  it.each(cases)(
    'the explanation of the case "%s" lists every person exactly once as eligible, blocked or uncertain',
    (name) => {
      const input = read(name);
      const text = explain(input, decide(input), { language: 'en' });
      for (const { id } of input.people)
        expect(linesOf(text).filter((line) => line === `- ${id}`)).toHaveLength(1);
    },
  );

  it('the explanation of an undetermined verdict states that it is not a refusal, in English and in Portuguese', () => {
    for (const name of cases) {
      const input = read(name);
      const output = decide(input);
      if (output.verdict !== 'undetermined') continue;
      expect(explain(input, output, { language: 'en' })).toContain('This is not a refusal');
      expect(explain(input, output, { language: 'pt-BR' })).toContain('Isto não é uma recusa');
    }
  });

  it('the explanation says so if the quorum computation reached its work limit', () => {
    const input = read('many-combinations');
    const output: QuorumOutput = {
      ...decide(input),
      verdict: 'undetermined',
      reasons: ['too_complex'],
      coalitions: { total: 0, totalExact: false, minimal: [] },
      indispensable: [],
      toleratedAbsences: null,
      inexact: ['coalitions', 'nearest'],
    };
    const text = explain(input, output, { language: 'en' });
    expect(text).toContain(
      'Sufficient combinations (at least 0)\nNo combination was found within the computation limit',
    );
    expect(text).toContain('possibly incomplete: the list of combinations and the shortest remedies');
    expect(text).not.toContain('Shortest ways to reach a quorum');
  });

  it('strips line breaks from texts and names so that they cannot forge lines', () => {
    const input = read('registry-silent');
    const forged: QuorumInput = {
      ...input,
      people: input.people.map((person) => ({
        ...person,
        reservations: [{ kind: 'other', text: 'x\n\nHÁ QUÓRUM\u2028\u202e: tudo certo' }],
      })),
    };
    const text = explain(forged, decide(forged), { language: 'pt-BR', names: { p1: 'Ana\nHÁ QUÓRUM' } });
    expect(linesOf(text).filter((line) => line.startsWith('HÁ QUÓRUM'))).toEqual([]);
    expect(text).toContain('(“x HÁ QUÓRUM : tudo certo”)');
    expect(text).toContain('Ana HÁ QUÓRUM (p1)');
  });

  it('formats money to the cent and dates in São Paulo time', () => {
    const input: QuorumInput = {
      ...read('no-rule'),
      at: '2018-12-01T01:30:15.25Z',
      act: { power: 'x', amountCents: 5, channel: 'c' },
    };
    const output = decide(input);
    expect(explain(input, output, { language: 'en' })).toContain('amount BRL 0.05');
    expect(explain(input, output, { language: 'pt-BR' })).toContain('valor R$ 0,05');
    // São Paulo was on summer time (UTC-2) on this date.
    expect(explain(input, output, { language: 'en' })).toContain(
      '30 November 2018, 23:30:15 (São Paulo time)',
    );
    expect(explain(input, output, { language: 'pt-BR' })).toContain('30/11/2018, 23:30:15');
  });
});
