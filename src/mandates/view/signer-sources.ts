import { z } from 'zod';
import type { QuorumInput } from '../../quorum/contract.ts';
import { isInside, ruleApplies, rulesInPlay } from '../../quorum/quorum.ts';
import { clauseWords, instrumentName } from '../../shared/wording/mandates.ts';
import type { JointSigners } from '../analysis/joint-signers.ts';
import { chainOf, isPowerOfAttorney } from '../model/instruments.ts';
import type { Mandate } from '../model/powers.ts';
import type { Company, Instrument, MandateRule } from '../model/schema.ts';

export const sourcesSchema = z
  .array(z.string())
  .describe("In Portuguese: the company's clauses that apply, and the procurações of those who sign.");

/** Returns the rules of the record that bear on the act. */
const rulesFor = ({ rules = [] }: Company, { origins }: Mandate, input: QuorumInput): MandateRule[] => {
  const restrictions = input.restrictions?.filter((one) => ruleApplies(one, input)) ?? [];
  const paths = [...rulesInPlay(input), ...restrictions].map(({ id }) => origins.rules.get(id)?.join());
  return rules.filter((_, index) => paths.includes(`rules,${index}`));
};

/** Returns the powers of attorney in force that give one of the signers the act. */
const grantsFor = (
  company: Company,
  { origins }: Mandate,
  input: QuorumInput,
  signers: ReadonlySet<string>,
): Instrument[] => {
  const positions = input.groups.flatMap(({ id, members }) =>
    members.flatMap((member, index) =>
      signers.has(member.person) && isInside(member, input.at)
        ? (origins.members.get(id)?.[index] ?? [])
        : [],
    ),
  );

  return positions
    .flatMap((position) => chainOf(company, company.people?.[position]?.instrument)[0] ?? [])
    .filter(isPowerOfAttorney)
    .filter(({ powers }) => powers?.includes(input.act.power) ?? true);
};

/** Cites what the answer for one act rests on. A rule without a clause number is cited by its instrument. */
export const sourcesOf = (mandate: Mandate, input: QuorumInput, answer: JointSigners): string[] => {
  const company = mandate.parts[0]?.content;
  if (!company) return [];

  const clauses = rulesFor(company, mandate, input)
    .filter(({ forbid }) => forbid || answer.outcome !== 'forbidden')
    .flatMap(({ instrument, clause, forbid, binds }) => {
      const [paper] = chainOf(company, instrument);
      if (paper && isPowerOfAttorney(paper))
        return forbid && binds !== 'holders' ? instrumentName(paper) : [];
      if (clause) return clauseWords(clause);
      return paper ? instrumentName(paper) : [];
    });

  const signers = new Set([answer, ...answer.subjectTo].flatMap(({ combinations }) => combinations.flat()));
  return [...clauses, ...grantsFor(company, mandate, input, signers).map(instrumentName)];
};
