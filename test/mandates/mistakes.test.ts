// @module-tag slow
import { expect, test } from 'vitest';
import { withoutDoubts } from '../../src/mandates/doubts/signed-orders.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import { doubtsOf } from '../../src/mandates/model/doubts/find-doubts.ts';
import type { Company } from '../../src/mandates/model/schema.ts';
import type { QuorumInput } from '../../src/quorum/contract.ts';
import { checkSigners, decideUnhashed, parseInput } from '../../src/quorum/quorum.ts';
import { editsOf, grave, loans, mistakesOf, product } from './mistakes.ts';
import { type Order, ordersOf } from './records.ts';

const seeds = Array.from({ length: 16 }, (_, index) => index + 1);

const setsIn = (input: QuorumInput): string[][] => {
  const { verdict, coalitions } = decideUnhashed({ ...input, limit: 1_000 });
  return verdict === 'quorum' ? coalitions.minimal : [];
};

const inputsOf = (content: Company, doubts?: Order['doubts']) => {
  const inputOf = ordersOf(content, { doubts });
  return (order: Order): QuorumInput => {
    const input = inputOf(order);
    return { ...input, act: { ...input.act, product } };
  };
};

test('the random companies have no doubts until a mistake is made', () => {
  for (const seed of seeds) expect(doubtsOf({ content: mistakesOf(seed).base, version: 1 })).toEqual([]);
});

test.each(mistakesOf(0).mistakes.map(([title], index) => [title, index] as const))(
  'if %s, nobody signs without review whom the right record refuses',
  (_, index) => {
    let stopped = 0;

    for (const seed of seeds) {
      const [, code, make] = mistakesOf(seed).mistakes[index] ?? expect.unreachable();
      const { right, wrong: given, before, acts = ['open_account', ...loans, ...grave] } = make();
      const wrong: Company = JSON.parse(JSON.stringify(given));
      expect([right, wrong].flatMap((record) => checkEntry('companies', record).issues)).toEqual([]);

      const evidence = { edits: before ? editsOf(before, wrong) : [], products: [product] };
      const doubts = doubtsOf({ content: wrong, version: 2, evidence });
      const confirmed = { ...wrong, confirmedReadings: doubts.map(({ confirmation }) => confirmation) };
      const [byPapers, asWritten, inDoubt, onceConfirmed] = [
        inputsOf(right),
        inputsOf(wrong),
        inputsOf(wrong, evidence),
        inputsOf(confirmed, evidence),
      ];

      for (const order of acts.flatMap((power) =>
        (power === 'open_account' ? [null] : [100, 800]).map((reais) => ({ power, reais })),
      )) {
        const label = JSON.stringify({ seed, ...order });
        const [input, papers, written] = [inDoubt(order), byPapers(order), asWritten(order)];
        expect(parseInput(input), label).toMatchObject({ ok: true });
        expect(
          setsIn(input).filter((set) => !checkSigners(papers, set) || !checkSigners(written, set)),
          label,
        ).toEqual([]);

        // A doubt only makes people wait: a reviewer or a confirmation lets them sign as the record is written.
        expect(setsIn(withoutDoubts(input)), label).toEqual(setsIn(written));
        expect(setsIn(onceConfirmed(order)), label).toEqual(setsIn(written));

        if (setsIn(written).every((set) => checkSigners(papers, set))) continue;
        expect(
          doubts.map((doubt) => doubt.code),
          label,
        ).toContain(code);
        stopped += 1;
      }
    }
    expect(stopped).toBeGreaterThan(5);
  },
);
