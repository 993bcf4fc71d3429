// @module-tag slow
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { decideUnhashed, parseInput, ruleApplies } from '../../quorum/quorum.ts';
import { impactOf } from '../analysis/impact.ts';
import { type ActKind, actsOf, openBudget, withAllFacts } from './acts.ts';
import { checkEntry } from './check.ts';
import { mandateAsWritten } from './powers.ts';
import { caseFor, caseOf, openIds } from './quorum-case.ts';
import type { Company, MandateRule, Representative } from './schema.ts';

const now = '2026-06-15T12:00:00Z';
const yesterday = '2026-06-14';
const revokedAt = '2026-06-15T12:00:00.000Z';
const [own, held] = [cnpjNumber(1), cnpjNumber(2)];
const sometimes = <T>(value: fc.Arbitrary<T>) =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, value);

const entries = fc
  .uniqueArray(
    fc.record({
      n: fc.nat(4),
      role: fc.constantFrom('diretor', 'diretor', 'diretora', 'procurador'),
      weight: fc.constantFrom(10, 25, 60),
      upTo: sometimes(fc.constant('100.00')),
    }),
    { selector: ({ n, role }) => `${n} ${role}`, minLength: 2, maxLength: 6 },
  )
  .map((list): Representative[] =>
    list.map(({ n, ...rest }) => ({ cpf: cpfNumber(n), name: `P${n}`, ...rest })),
  );

const scope = fc.record({
  power: fc.constantFrom('*', '*', 'sign_guarantee'),
  above: sometimes(fc.constant('50.00')),
  upTo: sometimes(fc.constant('500.00')),
});

const alternative = fc.constantFrom<NonNullable<MandateRule['signers']>[number]>(
  { diretor: 1 },
  { diretor: 2 },
  { diretor: 'all' },
  { diretor: 'majority' },
  { diretor: { weight: 'majority' } },
  { diretor: 1, procurador: 1 },
  { procurador: 1 },
  { substabelecido: 1 },
  { sócia: 1 },
);

const rule: fc.Arbitrary<MandateRule> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .tuple(
        scope,
        fc.array(alternative, { minLength: 1, maxLength: 2 }),
        sometimes(fc.constant(['conselho'])),
      )
      .map(([where, signers, needs]) => ({ ...where, signers, needs })),
  },
  fc.constant({
    power: '*',
    template: 'procurador-com-alcada',
    with: { procuradores: 'procurador', porAto: '70.00', porMes: '300.00' },
  }),
);

const companyOf = (cnpj: string, more: Representative[]): fc.Arbitrary<Company> =>
  fc.tuple(entries, fc.array(rule, { minLength: 1, maxLength: 3 })).map(([people, rules]) => {
    const delegator = people.find(({ role }) => role === 'procurador')?.cpf;
    const delegate = { cpf: cpfNumber(9), name: 'S', role: 'substabelecido' };
    const delegates = delegator ? [{ ...delegate, delegatedBy: { cpf: delegator, role: 'procurador' } }] : [];
    return { cnpj, name: cnpj, people: [...people, ...delegates, ...more], rules };
  });

const edited = <Item>(items: readonly Item[] = [], index: number, edit: (item: Item) => Item): Item[] =>
  items.map((item, at) => (at === index % items.length ? edit(item) : item));

type Change = (company: Company, index: number, where: MandateRule) => Company;

const ofGrant =
  (fields: Partial<Representative>): Change =>
  (company, index) => ({
    ...company,
    people: edited(company.people, index, (one) => ({ ...one, ...fields })),
  });
const adding =
  (fields: Partial<MandateRule>): Change =>
  (company, _, where) => ({ ...company, rules: [...(company.rules ?? []), { ...where, ...fields }] });

const changes = {
  lastDay: ofGrant({ until: yesterday }),
  revocation: ofGrant({ revokedAt }),
  revokedInstrument: (company, index, where) => ({
    ...ofGrant({ instrument: 'sub' })(company, index, where),
    instruments: [
      { id: 'main', kind: 'procuracao', revokedAt },
      { id: 'sub', kind: 'substabelecimento', delegatedFrom: 'main' },
    ],
  }),
  ceiling: ofGrant({ upTo: '10.00' }),
  limit: ofGrant({ limits: [{ per: 'month', upTo: '60.00' }] }),
  suspension: ofGrant({ suspended: true }),
  reservation: ofGrant({ reservations: ['Só capital de giro.'] }),
  prohibition: adding({ forbid: true }),
  liftableProhibition: adding({ forbid: true, unless: ['assembleia'] }),
  clause: adding({ review: true, text: 'Conforme o acordo de sócios.' }),
  approval: (company, index) => ({
    ...company,
    rules: edited(company.rules, index, (one) =>
      one.signers ? { ...one, needs: [...(one.needs ?? []), 'assembleia'] } : one,
    ),
  }),
} satisfies Record<string, Change>;

const endings = ['lastDay', 'revocation', 'revokedInstrument'] as const;

const signersOf = (input: QuorumInput): string[][] => {
  const { verdict, coalitions } = decideUnhashed(input);
  return verdict === 'quorum' ? coalitions.minimal : [];
};

/**
 * Whether a revocation may legitimately let new people sign: a rule requires "all" or a "majority" by head
 * count, or a required approval no longer applies.
 */
const mayGain = (before: QuorumInput, after: QuorumInput): boolean => {
  const applicable = (input: QuorumInput) => input.rules.filter((one) => ruleApplies(one, input));
  const binding = (input: QuorumInput) => applicable(input).filter(({ unless }) => unless).length;
  const countsHeads = applicable(after)
    .flatMap(({ alternatives = [] }) => alternatives.flatMap(({ requires = [] }) => requires))
    .some(({ min, by }) => typeof min === 'string' && by !== 'weight');
  return countsHeads || binding(after) < binding(before);
};

const includes = (row: ActKind, { power, amount }: ActKind): boolean =>
  row.power === power &&
  (row.amount && amount
    ? row.amount.from <= amount.from && amount.from <= (row.amount.upTo ?? Infinity)
    : row.amount === amount);

it('a restriction never lets anyone new sign, and if a revocation or other ending does, the change preview lists the new signers', () => {
  let shown = 0;
  const records = fc.tuple(companyOf(own, [{ cnpj: held, name: 'H', role: 'sócia' }]), companyOf(held, []));
  const kinds = fc.constantFrom(...endings, ...(Object.keys(changes) as (keyof typeof changes)[]));
  fc.assert(
    fc.property(
      records,
      kinds,
      fc.constantFrom(0, 0, 1),
      fc.nat(20),
      scope,
      (stored, kind, target, index, where) => {
        const changed = edited(stored, target, (company) => changes[kind](company, index, where));
        expect(changed.flatMap((company) => checkEntry('companies', company).issues)).toEqual([]);
        const idOf = openIds();
        const [before, after] = [stored, changed].map((pair) => {
          const [party, holding] = pair.map((content) => ({ content, version: 1 }));
          if (!party || !holding) throw new Error('expected two companies');
          return caseOf(mandateAsWritten(party, new Map([[held, holding]])), now, idOf);
        }) as [QuorumInput, QuorumInput];
        expect(parseInput(after)).toMatchObject({ ok: true });
        for (const { kind: actKind, act } of actsOf([before, after]))
          for (const reading of [(input: QuorumInput) => input, withAllFacts]) {
            const [earlier, later] = [caseFor(reading(before), act), caseFor(reading(after), act)];
            const known = signersOf(earlier);
            const gained = signersOf(later).filter(
              (set) => !known.some((one) => one.every((id) => set.includes(id))),
            );
            if (gained.length === 0) continue;
            expect(endings).toContain(kind);
            expect(mayGain(earlier, later)).toBe(true);
            const rows = impactOf(before, after, openBudget(60_000)).rows.filter((row) =>
              includes(row, actKind),
            );
            expect(rows.flatMap((row) => row.gained)).toEqual(expect.arrayContaining(gained));
            shown += 1;
          }
      },
    ),
    { seed: 42, numRuns: 150 },
  );
  expect(shown).toBeGreaterThan(0);
});
