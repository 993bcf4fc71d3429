// @module-tag slow
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { times } from '../../../test/services/runner/times.ts';
import { decideUnhashed } from '../../quorum/quorum.ts';
import { checkEntry } from '../model/check.ts';
import { addDays } from '../model/instruments.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { caseFor, caseOf } from '../model/quorum-case.ts';
import type { Company, Instrument, MandateRule, Representative } from '../model/schema.ts';
import { undatedPart } from './as-known.ts';
import { type CompanyVersion, withCorrections } from './corrections.ts';
import { companyAsKnown } from './known-at.ts';
import { withOutgoingContracts } from './outgoing-contracts.ts';

// For dated entries, the answer for a past day does not depend on the order in which they were entered, or on typing
// errors that were corrected. Revocations are excluded: one that was on record at the time is never undone.

type Paper = { instrument: Instrument; people: Representative[]; rules: MandateRule[] };

const day = (n: number): string => addDays('2026-01-01', n);
const noonOf = (n: number): string => `${day(n)}T15:00:00Z`;
const loan = 'sign_credit_contract';

const paperTerms = fc.record({
  kind: fc.constantFrom('contrato_social', 'procuracao', 'outro'),
  field: fc.constantFrom('issued', 'from'),
  people: fc.uniqueArray(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 3 }),
  signers: fc.integer({ min: 1, max: 2 }),
  lasts: fc.option(fc.integer({ min: 5, max: 25 }), { nil: undefined }),
  /** Papers are entered in the order of this number. */
  turn: fc.nat(9),
  typo: fc.constantFrom('none', 'none', 'signers', 'cpf', 'omitted', 'date'),
});
type Terms = typeof paperTerms extends fc.Arbitrary<infer Value> ? Value : never;

/** The nth paper starts on day 10n. One of kind `outro` is a partial amendment, which bans loans for a time. */
const paperOf = ({ kind, field, people, signers, lasts }: Terms, n: number): Paper => {
  const id = `paper-${n}`;
  const role = kind === 'procuracao' ? 'procurador' : 'administrador';
  const until = kind !== 'contrato_social' && lasts ? { until: day(10 * n + lasts) } : {};
  const holders = kind === 'outro' ? [] : people.map((person) => person + (kind === 'procuracao' ? 4 : 0));

  return {
    instrument: { id, kind, [field]: day(10 * n), ...until },
    people: holders.map((person) => ({ cpf: cpfNumber(person), name: `P${person}`, role, instrument: id })),
    rules: [
      {
        power: loan,
        instrument: id,
        ...(kind === 'outro' ? { forbid: true } : { signers: [{ [role]: signers }] }),
      },
    ],
  };
};

const mistyped = (terms: Terms, n: number): Paper => {
  const { typo, field, signers, people } = terms;
  if (typo === 'signers') return paperOf({ ...terms, signers: 3 - signers }, n);
  if (typo === 'cpf') return paperOf({ ...terms, people: people.with(0, 20) }, n);
  if (typo === 'omitted' && people.length > 1) return paperOf({ ...terms, people: people.slice(1) }, n);

  const paper = paperOf(terms, n);
  return typo === 'date'
    ? { ...paper, instrument: { ...paper.instrument, [field]: day(10 * n - 4) } }
    : paper;
};

/** Each contrato social replaces those before it. */
const recordOf = (papers: readonly Paper[]): Company => {
  const contracts = papers
    .map(({ instrument }) => instrument)
    .filter(({ kind }) => kind === 'contrato_social');
  const instruments = papers.map(({ instrument }) => {
    const replaces = contracts
      .filter(({ id }) => contracts.includes(instrument) && id < instrument.id)
      .map(({ id }) => id);
    return replaces.length > 0 ? { ...instrument, replaces } : instrument;
  });

  const [people, rules] = [papers.flatMap((paper) => paper.people), papers.flatMap((paper) => paper.rules)];
  const { entry, issues } = checkEntry('companies', {
    cnpj: '11222333000181',
    name: 'Aurora',
    instruments,
    people,
    rules,
  });
  expect(issues).toEqual([]);
  return entry?.content as Company;
};

const isContract = ({ instrument }: Paper): boolean => instrument.kind === 'contrato_social';

/** Enters the papers one by one, and corrects each typing error before the next contract or at the end. */
const historyOf = (terms: readonly Terms[], overwrites: boolean): CompanyVersion[] => {
  const versions: CompanyVersion[] = [];
  const entered = new Map<number, Paper>();
  const store = (isCorrection = false) =>
    versions.push({ content: recordOf([...entered.values()]), isCorrection });
  const correct = (): void => {
    for (const n of entered.keys()) entered.set(n, paperOf(terms[n] as Terms, n));
    store(true);
  };

  for (const [n, given] of [...terms.entries()].sort(([, one], [, other]) => one.turn - other.turn)) {
    const paper = mistyped(given, n);
    const contracts = [...entered].filter(([, other]) => isContract(other));
    if (overwrites && isContract(paper) && contracts.length > 0 && contracts.every(([older]) => older < n)) {
      correct();
      for (const [older] of contracts) entered.delete(older);
    }
    entered.set(n, paper);
    store();
  }
  correct();
  return versions;
};

const signersOn = (company: Company, n: number): string => {
  const input = caseOf(mandateAsWritten({ content: company, version: 1 }), noonOf(n), (cpf) => cpf);
  const { verdict, coalitions } = decideUnhashed(
    caseFor(input, { power: loan, amountCents: 100, channel: 'any' }),
  );
  return verdict === 'quorum'
    ? coalitions.minimal
        .map((set) => set.toSorted().join('+'))
        .sort()
        .join(' ')
    : verdict;
};

it('the signers of a past day depend neither on the order in which papers were entered nor on corrected typing errors', () => {
  const cases = fc.tuple(
    fc.array(paperTerms, { minLength: 2, maxLength: 5 }),
    fc.boolean(),
    fc.nat(20),
    fc.nat(5),
  );

  fc.assert(
    fc.property(cases, ([terms, overwrites, stored, offset]) => {
      // A contract that was overwritten cannot be named by an older one that turns up later.
      const turns = terms.filter(({ kind }) => kind === 'contrato_social').map(({ turn }) => turn);
      const isInOrder = turns.every((turn, index) => turn >= (turns[index - 1] ?? 0));

      const versions = withCorrections(historyOf(terms, overwrites && isInOrder));
      const readings = [undatedPart(versions[0] as Company, true), ...versions];
      const at = stored % (readings.length - 2);
      const [base, ...later] = readings.slice(at);
      const papers = recordOf(terms.map(paperOf));

      for (let n = offset - 6; n < 10 * terms.length + 10; n += 6) {
        const inForce = withOutgoingContracts(base as Company, readings.slice(1, at), new Date(noonOf(n)));
        expect(signersOn(companyAsKnown(inForce, later), n), day(n)).toBe(signersOn(papers, n));
      }
    }),
    { numRuns: times(120, 5_000) },
  );
});
