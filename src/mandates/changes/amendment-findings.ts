import { yieldAfter } from '../../platform/event-loop.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { decideUnhashed } from '../../quorum/quorum.ts';
import { startOfDay } from '../../shared/local-days.ts';
import { actsOf, type Budget, openBudget, withAllFacts } from '../analysis/acts.ts';
import { fieldOf } from '../file/read.ts';
import { chainOf, isPowerOfAttorney, startOf, termOf } from '../model/instruments.ts';
import { citesPowerOfAttorney, isPermitting } from '../model/papers/attorneys.ts';
import { mandateOf } from '../model/powers.ts';
import { caseFor, caseOf, openIds } from '../model/quorum-case.ts';
import type { Company, Instrument, MandateRule } from '../model/schema.ts';
import type { Preview } from './schema.ts';

/** The smallest number of signers for an act, or undefined if nobody can sign it. */
const fewestSigners = (input: QuorumInput, act: QuorumInput['act']): number | undefined => {
  const { verdict, coalitions } = decideUnhashed(caseFor(withAllFacts(input), act));
  return verdict === 'quorum' ? Math.min(...coalitions.minimal.map(({ length }) => length)) : undefined;
};

const budgetMs = 2_000;

/** Whether some act that `amended` covers needs fewer signers in `withOlder`. */
const admitsFewer = async (
  amended: QuorumInput,
  withOlder: QuorumInput,
  budget: Budget,
): Promise<boolean> => {
  for (const { act } of actsOf([amended, withOlder])) {
    if (!budget.hasTime()) break;

    const [asked = 0, admitted = Infinity] = await yieldAfter(() =>
      [amended, withOlder].map((input) => fewestSigners(input, act)),
    );
    if (admitted < asked) return true;
  }
  return false;
};

/** The by-laws' rules that let somebody sign, are older than an amendment, and are still in force when it starts. */
const olderRules = (company: Company, amendment: Instrument): MandateRule[] => {
  const start = startOf(amendment) ?? '';
  return (company.rules ?? []).filter((rule) => {
    const [paper] = chainOf(company, rule.instrument);
    const isOlder = ((paper && startOf(paper)) ?? '') < start;
    const remains = (termOf(company, rule).until ?? '9') >= start;
    return isPermitting(rule) && !citesPowerOfAttorney(company, rule) && isOlder && remains;
  });
};

/** Warns about each older rule that still admits fewer signers than an amendment that this change adds. */
export const amendmentFindings = async (
  { before, after }: { before: Company | null; after: Company },
  at: Date,
): Promise<Preview['findings']> => {
  const { instruments = [], rules = [] } = after;
  const amendments = instruments.filter(
    (paper) =>
      !isPowerOfAttorney(paper) &&
      !before?.rules?.some(({ instrument }) => instrument === paper.id) &&
      rules.some((rule) => rule.instrument === paper.id && isPermitting(rule) && rule.prevails !== false),
  );

  const idOf = openIds();
  const budget = openBudget(budgetMs);
  const findings: Preview['findings'] = [];
  for (const amendment of amendments) {
    const older = olderRules(after, amendment);
    const inForceAt = new Date(Math.max(+at, Date.parse(startOfDay(startOf(amendment) ?? '1970-01-01'))));
    const caseWith = (added: MandateRule[]): QuorumInput => {
      const newer = rules.filter((rule) => !older.includes(rule) && !citesPowerOfAttorney(after, rule));
      const content = { ...after, rules: [...added, ...newer] };
      return caseOf(mandateOf({ content, version: 0 }), inForceAt.toISOString(), idOf);
    };

    for (const rule of older) {
      if (!(await admitsFewer(caseWith([]), caseWith([rule]), budget))) continue;

      findings.push({
        severity: 'warning',
        code: 'older_rule_remains',
        field: fieldOf(['rules', rules.indexOf(rule)]),
        message: `this older rule still admits fewer signers than "${amendment.id}" does; if that replaces it, give it an "id" and list that in the amendment's "replacesRules"`,
      });
    }
  }
  return findings;
};
