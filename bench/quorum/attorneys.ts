import { parseArgs } from 'node:util';
import { mandateOf, powersFor } from '../../src/mandates/model/powers.ts';
import type { Company } from '../../src/mandates/model/schema.ts';
import { withPersonIds } from '../../src/partners/partners.ts';
import type { QuorumInput } from '../../src/quorum/contract.ts';
import { checkSigners, decideUnhashed } from '../../src/quorum/quorum.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { machine, quantile } from '../machine.ts';

// Times a loan for a company whose attorneys have one procuração each: compiling the record, deciding the order and
// checking two signatures. The limit is linear growth, so each time per attorney is given as a ratio to the smallest
// company's.

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '9' }, help: { type: 'boolean', default: false } },
});

if (values.help) {
  process.stdout.write('npm run bench -- attorneys [--rounds 9]\n');
  process.exit(0);
}

const loan = 'sign_credit_contract';
const directors = [cpfNumber(1), cpfNumber(2)];

/** The by-laws admit any two attorneys. With `hasOwnRules`, each procuração says "with a director" instead. */
const companyOf = (attorneys: number, hasOwnRules: boolean): Company => {
  const ids = Array.from({ length: attorneys }, (_, index) => `p${index}`);
  const ownRules = ids.map((id) => ({
    instrument: id,
    power: loan,
    signers: [{ procurador: 1, diretor: 1 }],
  }));
  return {
    cnpj: cnpjNumber(1),
    name: 'Aurora',
    instruments: ids.map((id) => ({
      id,
      kind: 'procuracao',
      issued: '2026-01-01',
      powers: [loan],
      grantedBy: directors,
    })),
    people: [
      ...directors.map((cpf) => ({ cpf, name: cpf, role: 'diretor' })),
      ...ids.map((id, index) => ({
        cpf: cpfNumber(10 + index),
        name: id,
        role: 'procurador',
        instrument: id,
      })),
    ],
    rules: [
      { power: '*', signers: [{ diretor: 2 }, ...(hasOwnRules ? [] : [{ procurador: 2 }])] },
      ...(hasOwnRules ? ownRules : []),
    ],
  };
};

const inputOf = (company: Company): QuorumInput => {
  const powers = powersFor(company, mandateOf({ content: company, version: 1 }), loan);
  const idOf = (document: string): string => `id-${document.slice(0, 9)}`;
  return {
    version: 3,
    at: '2026-06-15T12:00:00Z',
    act: { power: loan, amountCents: 100_000, channel: 'any' },
    requiresChannelAccess: false,
    people: powers.representatives.map(({ document }) => ({ id: idOf(document) })),
    ...withPersonIds(powers, idOf),
  };
};

/** Returns the median CPU time of a step in milliseconds, after one run to warm it up. */
const millisecondsOf = (step: () => unknown): number => {
  step();
  const times = Array.from({ length: Number(values.rounds) }, () => {
    const start = process.cpuUsage();
    step();
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1_000;
  });
  return quantile(
    times.sort((a, b) => a - b),
    0.5,
  );
};

const measure = (attorneys: number, hasOwnRules: boolean) => {
  const company = companyOf(attorneys, hasOwnRules);
  const input = inputOf(company);
  const signed = [input.people.at(hasOwnRules ? 0 : -2), input.people.at(-1)].map(
    (person) => person?.id ?? '',
  );

  const { coalitions, inexact } = decideUnhashed(input);
  const expected = 1 + (hasOwnRules ? 2 * attorneys : (attorneys * (attorneys - 1)) / 2);
  if (coalitions.total !== expected || inexact.length > 0 || !checkSigners(input, signed))
    throw new Error(
      `${attorneys} attorneys were not decided exactly: ${coalitions.total} combinations, inexact ${inexact}`,
    );

  return {
    compile: millisecondsOf(() => inputOf(company)),
    decide: millisecondsOf(() => decideUnhashed(input)),
    check: millisecondsOf(() => checkSigners(input, signed)),
  };
};

process.stdout.write(`${JSON.stringify(machine())}\n`);

// A company has at most 200 rules.
for (const [sizes, hasOwnRules] of [
  [[50, 100, 200, 400], false],
  [[25, 50, 100, 199], true],
] as const) {
  measure(sizes[1], hasOwnRules);
  const rows = sizes.map((attorneys) => ({ attorneys, ...measure(attorneys, hasOwnRules) }));
  const perAttorney = rows.map(
    ({ attorneys, compile, decide, check }) => (compile + decide + check) / attorneys,
  );

  process.stdout.write(
    hasOwnRules ? 'Each procuração has a rule of its own\n' : 'Each procuração lists its powers\n',
  );
  for (const [index, { attorneys, compile, decide, check }] of rows.entries()) {
    const ratio = (perAttorney[index] ?? 0) / (perAttorney[0] ?? 1);
    process.stdout.write(
      `  ${attorneys} attorneys: compile ${compile.toFixed(1)} ms, decide ${decide.toFixed(1)} ms, check ${check.toFixed(1)} ms; ${ratio.toFixed(2)}× linear\n`,
    );
  }
}
