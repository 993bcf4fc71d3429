import type { QuorumInput } from '../../quorum/contract.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { analyse } from '../analysis/analyse.ts';
import { fieldOf } from '../file/read.ts';
import { chainOf, termOf } from '../model/instruments.ts';
import { hasPermittingRules } from '../model/papers/attorneys.ts';
import type { Company } from '../model/schema.ts';
import type { Preview } from '../view/schema.ts';

type Instrument = NonNullable<Company['instruments']>[number];
type Change = { before: Company | null; after: Company };
type Engine = { caller: string; input: QuorumInput; idOf: (document: string) => string };

const advice = {
  grant_unbounded:
    'names no acts, so its holders may sign every act that the by-laws open to attorneys; list its acts in "powers", or write "powers: []" if it grants none of them',
  grant_open_ended: 'has no end date; check that the by-laws allow that, or add "until"',
  grantors_missing: 'does not say who granted it; add "grantedBy" to have that checked',
  grantors_insufficient: 'was granted by people who, by the rules on record, may not grant one on their own',
};

const isOpenEnded = (company: Company, { id }: Instrument): boolean =>
  (company.people ?? []).some((entry) => entry.instrument === id && !termOf(company, entry).until);

const isUnbounded = (company: Company, { id }: Instrument): boolean =>
  chainOf(company, id).every((one) => !one.powers && !hasPermittingRules(company, one.id));

/** Returns what the approver should check about the acts, the term and the grantors of a new or edited procuração. */
export const grantFindings = async (
  { before, after }: Change,
  { caller, input, idOf }: Engine,
): Promise<Preview['findings']> => {
  const findings: Preview['findings'] = [];

  for (const [index, paper] of (after.instruments ?? []).entries()) {
    if (paper.kind !== 'procuracao' || paper.revokedAt || after.active === false) continue;
    const { id, issued, grantedBy = [] } = paper;
    const old = before?.instruments?.find((one) => one.id === id && one.powers?.length !== 0);
    const warn = (code: keyof typeof advice): void => {
      const message = `the procuração "${id}" ${advice[code]}`;
      findings.push({ severity: 'warning', code, field: fieldOf(['instruments', index]), message });
    };

    const wasUnbounded = before && old?.kind === 'procuracao' && isUnbounded(before, old);
    if (isUnbounded(after, paper) && !wasUnbounded) warn('grant_unbounded');

    // Nothing depends on the term or the grantors of a paper that grants no act.
    if (paper.powers?.length === 0) continue;

    if (isOpenEnded(after, paper) && !(before && old && isOpenEnded(before, old))) warn('grant_open_ended');

    // The engine counts the signatures of people, so it cannot check a company that is named as a grantor.
    const isKnown = old !== undefined && String(old.grantedBy) === String(paper.grantedBy);
    if (isKnown || grantedBy.some((document) => document.length > 11)) continue;

    const at = issued ? new Date(Date.parse(endOfDay(issued)) - 1_000).toISOString() : input.at;
    const code = await analyse(caller, 'grantors', { input, grant: { grantors: grantedBy.map(idOf), at } });
    if (code) warn(code);
  }
  return findings;
};
