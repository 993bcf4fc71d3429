import type { QuorumInput } from '../../quorum/contract.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { analyse } from '../analysis/analyse.ts';
import type { Grant } from '../analysis/grantors.ts';
import { fieldOf } from '../file/read.ts';
import { chainOf, isPowerOfAttorney, termOf } from '../model/instruments.ts';
import { citesPowerOfAttorney } from '../model/papers/attorneys.ts';
import { uncoveredIn } from '../model/papers/uncovered.ts';
import { type Company, documentOf } from '../model/schema.ts';
import { notFullyChecked } from './findings.ts';
import type { Preview } from './schema.ts';

type Instrument = NonNullable<Company['instruments']>[number];
type Change = { before: Company | null; after: Company };
type Engine = {
  caller: string;
  input: QuorumInput;
  idOf: (document: string) => string;
};

const advice = {
  grant_revoked:
    'predates the revocation of a holder\'s powers, and gives them powers again; add "revokedAt" if that revocation covers it',
  grantors_missing: 'does not say who granted it; add "grantedBy" to have that checked',
  grantors_insufficient: 'was granted by people who, by the rules on record, may not grant one on their own',
};

/** Whether a holder's power of attorney was revoked after this paper's date, or was entered from the same file and revoked. */
const predatesRevocation = (
  before: Company,
  after: Company,
  { id, issued, document }: Instrument,
): boolean => {
  const holders = (after.people ?? [])
    .filter((entry) => entry.instrument === id && !entry.revokedAt)
    .map(documentOf);

  return (before.people ?? []).some((entry) => {
    if (!holders.includes(documentOf(entry)) || !citesPowerOfAttorney(before, entry)) return false;

    const { revokedAt } = termOf(before, entry);
    if (!revokedAt) return false;

    const isSameFile = document !== undefined && chainOf(before, entry.instrument)[0]?.document === document;
    return isSameFile || (issued !== undefined && Date.parse(endOfDay(issued)) <= Date.parse(revokedAt));
  });
};

/** Warns about each act or amount that a change leaves granted by a power of attorney, but outside its rules. */
const uncoveredFindings = ({ before, after }: Change): Preview['findings'] =>
  (after.instruments ?? []).flatMap((paper, index) => {
    if (!isPowerOfAttorney(paper) || paper.revokedAt || after.active === false) return [];
    const old = before?.instruments?.find(({ id }) => id === paper.id);
    const known = before && old ? uncoveredIn(before, old) : [];

    return uncoveredIn(after, paper, old)
      .filter(
        ({ code, power }) =>
          (code === 'grant_amount_uncovered' && old?.upTo !== paper.upTo) ||
          !known.some((one) => one.code === code && one.power === power),
      )
      .map((gap) => {
        const act = gap.power ? `"${gap.power}"` : 'acts';
        const granted = gap.code === 'grant_act_uncovered' ? act : `${act} for amounts`;
        const message = `the procuração "${paper.id}" grants ${granted} that none of its rules covers, so its holders cannot sign that; widen a rule, or narrow the procuração`;
        return { severity: 'warning' as const, ...gap, field: fieldOf(['instruments', index]), message };
      });
  });

/** Returns what the approver should check about the acts and the grantors of a new or edited procuração. */
export const grantFindings = async (
  { before, after }: Change,
  { caller, input, idOf }: Engine,
): Promise<Preview['findings']> => {
  const findings = uncoveredFindings({ before, after });
  const toCheck: { grant: Grant; warn: (code: keyof typeof advice) => void }[] = [];

  for (const [index, paper] of (after.instruments ?? []).entries()) {
    if (paper.kind !== 'procuracao' || paper.revokedAt || after.active === false) continue;
    const { id, issued, grantedBy = [] } = paper;
    const old = before?.instruments?.find((one) => one.id === id && one.powers?.length !== 0);
    const warn = (code: keyof typeof advice): void => {
      const message = `the procuração "${id}" ${advice[code]}`;
      findings.push({ severity: 'warning', code, field: fieldOf(['instruments', index]), message });
    };

    // Nothing depends on the grantors of a paper that grants no act.
    if (paper.powers?.length === 0) continue;

    if (before && !old && predatesRevocation(before, after, paper)) warn('grant_revoked');

    // The engine counts the signatures of people, so it cannot check a company that is named as a grantor.
    const isKnown = old !== undefined && String(old.grantedBy) === String(paper.grantedBy);
    if (isKnown || grantedBy.some((document) => document.length === 14)) continue;

    const at = issued ? new Date(Date.parse(endOfDay(issued)) - 1_000).toISOString() : input.at;
    toCheck.push({ grant: { grantors: grantedBy.map(idOf), at }, warn });
  }
  if (toCheck.length === 0) return findings;

  const codes = await analyse(caller, 'grantors', { input, grants: toCheck.map(({ grant }) => grant) });
  if (!codes) return [...findings, notFullyChecked('who granted each procuração')];

  for (const [index, code] of codes.entries()) if (code) toCheck[index]?.warn(code);
  return findings;
};
