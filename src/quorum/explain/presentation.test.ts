// @module-tag slow
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { newRandom } from '../../../test/quorum/random.ts';
import { randomCase } from '../../../test/quorum/random-case.ts';
import { randomCase2 } from '../../../test/quorum/random-case-2.ts';
import type { QuorumInput } from '../contract.ts';
import { decide } from '../engine/engine.ts';
import { explainInParts, languages } from './explain.ts';

const explained = (name: string) => {
  const file = new URL(`../../../test/fixtures/quorum/explain/${name}.json`, import.meta.url);
  const input = JSON.parse(readFileSync(file, 'utf8')) as QuorumInput;
  return { input, ...explainInParts(input, decide(input), { language: 'pt-BR' }) };
};

describe('the presentation', () => {
  it("a signer's notes have the ceiling and the end of the power of attorney that covers the act", () => {
    const { input: base } = explained('on-leave');
    const grant = (id: string, maxCents: number, to: string) => ({
      id,
      members: [{ person: 'a', to, reservations: [{ kind: 'value_limit', maxCents }] }],
    });
    const input: QuorumInput = {
      ...base,
      version: 2,
      act: { ...base.act, amountCents: 5_000_000 },
      people: [{ id: 'a' }],
      groups: [
        grant('old', 5_000_000, '2098-01-01T03:00:00Z'),
        grant('new', 3_000_000, '2099-01-01T03:00:00Z'),
      ],
      context: { groupNames: { old: 'procurador', new: 'procurador' } },
      rules: [
        {
          id: 'r',
          version: 1,
          coverage: 'complete',
          power: '*',
          alternatives: ['old', 'new'].map((id) => ({ id, requires: [{ group: id, min: 1 }] })),
        },
      ],
    };

    const { presentation } = explainInParts(input, decide(input), { language: 'pt-BR' });
    expect(presentation.people[0].notes.join()).toMatch(/até 31\/12\/2097,Alçada de até R\$\s50\.000,00$/);
  });

  it.each([
    [0, 'já usou R$ 0,00'],
    [50, 'já usou ou reservou R$ 0,50'],
  ])("a signer's note speaks of reservations only if some of the limit is taken: %i", (usedCents, note) => {
    const { input: base } = explained('on-leave');
    const alternatives = [{ id: 'a', mandatory: ['a'] }];
    const input: QuorumInput = {
      ...base,
      version: 2,
      act: { ...base.act, amountCents: 101 },
      people: [
        { id: 'a', reservations: [{ kind: 'period_limit', period: 'month', maxCents: 100, usedCents }] },
      ],
      groups: [],
      rules: [{ id: 'r', version: 1, coverage: 'complete', power: '*', alternatives }],
    };

    const { presentation } = explainInParts(input, decide(input), { language: 'pt-BR' });
    expect(presentation.people[0].notes[0].replace(/\s/g, ' ')).toBe(
      `Alçada de até R$ 1,00 por mês, ${note}`,
    );
  });

  it.each([
    ['a', 'a assina isoladamente'],
    ['ab', 'a e b assinam em conjunto'],
    ['a b', 'a ou b assina isoladamente'],
    ['ab ac', 'a assina com b ou com c'],
    ['abc abd', 'a e b assinam com c ou com d'],
    ['ab cd', 'Assinam a e b, em conjunto; ou c e d, em conjunto'],
    ['ab ac ad ae', 'a assina em conjunto com outros, de 4 maneiras'],
    ['a b c d', 'Há 4 combinações que podem assinar'],
  ])(
    "the explanation's headline summarises who signs with whom, or gives a count if there are many signer combinations: %s",
    (sets, headline) => {
      const alternatives = sets.split(' ').map((id) => ({ id, mandatory: [...id] }));
      const input: QuorumInput = {
        ...explained('on-leave').input,
        people: [...'abcde'].map((id) => ({ id })),
        groups: [],
        rules: [{ id: 'r', version: 1, coverage: 'complete', power: '*', alternatives }],
      };
      expect(explainInParts(input, decide(input), { language: 'pt-BR' }).presentation.headline).toBe(
        headline,
      );
    },
  );

  it.each([
    [['xy'], 'X e Y'],
    [['x', 'y'], 'X; ou Y'],
  ])('the headline tells facts that are all needed from alternatives: %j', (ways, missing) => {
    const alternatives = ways.map((id) => ({ id, mandatory: ['a'], needs: [...id] }));
    const input: QuorumInput = {
      ...explained('on-leave').input,
      version: 2,
      people: [{ id: 'a' }],
      groups: [],
      facts: [...'xy'].map((id) => ({ id, holds: null })),
      rules: [{ id: 'r', version: 1, coverage: 'complete', power: '*', alternatives }],
    };

    const { presentation } = explainInParts(input, decide(input), { language: 'pt-BR' });
    expect(presentation.headline).toBe(`Pendência: falta registrar ${missing}`);
    expect(presentation.remedies.map(({ outcome }) => outcome)).toEqual(ways.map(() => 'Então assina a'));
  });

  it("the rule's sentence gives each combination once, and does not leave out a sole signer", () => {
    const sentence = (...sets: string[]): string | undefined => {
      const alternatives = sets.map((id) => ({ id, requires: [...id].map((group) => ({ group, min: 1 })) }));
      const input: QuorumInput = {
        ...explained('on-leave').input,
        people: [...'abcd'].map((id) => ({ id })),
        groups: [...'abcd'].map((id) => ({ id, members: [{ person: id, from: null, to: null }] })),
        rules: [{ id: 'r', version: 1, coverage: 'complete', power: '*', alternatives }],
      };
      const { presentation } = explainInParts(input, decide(input), { language: 'pt-BR' });
      return /A regra pede (\d[^"]*)/.exec(JSON.stringify(presentation))?.[1];
    };

    expect(sentence('ab', 'ba')).toBe('1 pessoa do grupo A e 1 pessoa do grupo B, em conjunto.');
    expect(sentence('aa')).toBe('2 pessoas do grupo A, em conjunto.');
    expect(sentence('ab', 'ac', 'bc', 'abc', 'd')).toMatch(
      /^1 pessoa do grupo D, isoladamente; .*mais 1 alternativa/,
    );
  });

  it("describes a gap between a person's two terms of office as a leave of absence, and suggests no renewal", () => {
    const { input, text } = explained('on-leave');
    expect(text).toContain('afastada até 15/03/2027');
    const groups = input.groups.map((group) => ({
      ...group,
      members: group.members.filter(({ person }) => person === 'rute'),
    }));
    const alone = { ...input, groups };
    const without = explainInParts(alone, decide(alone), { language: 'pt-BR' });
    expect(without.presentation.remedies[0]?.steps[0]?.text).toBe('Aguardar a volta de rute, em 16/03/2027');
    expect(text + without.text).not.toMatch(/renova/);
  });

  it('offers no signer combination while a prohibition awaits a missing document, and suggests recording that document', () => {
    const { text, presentation } = explained('open-prohibition');
    expect(text).not.toContain('Combinações que bastam');
    expect(text).toContain('Combinações que só bastam depois de registrar: alvará judicial');
    expect(presentation).toMatchObject({
      combinations: [],
      people: [{ standing: 'uncertain' }],
      remedies: [{ steps: [{ text: 'Registrar: alvará judicial' }], signers: ['nei'] }],
    });
  });

  it("for random cases, the explanation lists exactly the decision's signer combinations, and says why each person can or cannot sign", () => {
    const random = newRandom(7);
    for (let round = 0; round < 1_500; round++) {
      const input = round % 5 === 0 ? randomCase(random, 5) : randomCase2(random);
      const output = decide(input);
      const names = Object.fromEntries(input.people.map(({ id }, index) => [id, `Pessoa${index} Silva`]));
      const { presentation, text } = explainInParts(input, output, {
        language: random.pick(languages),
        names,
        party: {},
      });
      const expected = output.verdict === 'quorum' ? output.coalitions.minimal : [];
      const context = JSON.stringify(input);
      expect(presentation.combinations.map(({ people }) => people.toSorted()).sort(), context).toEqual(
        expected.map((set) => set.toSorted()).sort(),
      );
      const signers = presentation.people.filter(({ standing }) => standing === 'signs').map(({ id }) => id);
      expect(signers.sort(), context).toEqual([...new Set(expected.flat())].sort());
      for (const { notes } of presentation.people) expect(notes, context).not.toEqual([]);
      expect(JSON.stringify(presentation), context).not.toMatch(/undefined|NaN|\[object/);
      expect(text).toContain(presentation.headline);
    }
  });
});
