import { endOfDay, startOfDay } from '../../../shared/local-days.ts';
import { isOfHeadOffice } from '../branches.ts';
import { chainOf, isPowerOfAttorney } from '../instruments.ts';
import { delegationOf, timeInOffice } from '../members.ts';
import { isAttorneyRole, isPermitting } from '../papers/attorneys.ts';
import { keptCopies, keptOfficers } from '../papers/later-papers.ts';
import { reachOf } from '../reading/context.ts';
import type { Company, Instrument, Representative } from '../schema.ts';
import { datesOf, hullOf, intersection, isEmpty, spanOf } from '../terms.ts';
import { confirmationOf } from '../warning.ts';
import { type Doubt, type Examined, entryKey, type HoldersWait, positionOf, refOf } from './doubt.ts';
import { isEditedTerm } from './edits.ts';
import { sentences } from './sentences.ts';
import { exceptionalActs } from './unnamed-acts.ts';

/** Doubts whether somebody has the powers that their entry gives them. */

type Described = Pick<Doubt, 'code' | 'sentence' | 'confirmation' | 'isAfterTerm'>;

/** Returns a doubt about one entry of `people` from an instant on, unless its term is over by then. */
export const aboutEntry = (
  company: Company,
  entry: Representative,
  described: Described,
  { start = -Infinity, ...scope }: Partial<Pick<HoldersWait, 'start' | 'products'>> = {},
): Doubt[] => {
  const position = company.people?.indexOf(entry) ?? 0;
  const span = intersection(timeInOffice(company, entry), { start, end: Infinity });
  const wait: HoldersWait = { kind: 'holders', people: [position], start, ...scope };

  return isEmpty(span) ? [] : [{ ...described, path: ['people', position], span, waits: [wait] }];
};

const unlinkedAttorneys = (company: Company): Doubt[] => {
  const papers = (company.instruments ?? []).filter(({ kind }) => kind === 'procuracao');

  return (company.people ?? []).flatMap((entry) => {
    if (entry.delegatedBy) return [];

    const isSubDelegate = chainOf(company, entry.instrument)[0]?.kind === 'substabelecimento';
    const isUnlinked = papers.length > 0 && entry.instrument === undefined && isAttorneyRole(entry.role);
    if (!isSubDelegate && !isUnlinked) return [];

    const code = isSubDelegate ? 'delegation_unlinked' : 'attorney_unlinked';
    const confirmation = confirmationOf([code, entryKey(company, entry), entry.instrument], []);
    return aboutEntry(company, entry, { code, sentence: sentences[code](), confirmation });
  });
};

/** The acts that general terms do not confer (Código Civil, art. 661). */
const expressActs = ['sign_credit_contract', 'issue_credit_note', ...exceptionalActs];

/** Returns the acts that need express powers, and that a procuração gives without naming them. */
const unnamedActs = (company: Company, { id }: Instrument): string[] => {
  const own = (company.rules ?? []).filter((rule) => rule.instrument === id && rule.for === undefined);
  const permissions = own.filter(isPermitting);
  const named = own.flatMap(({ power }) => power);
  const isGiven = (act: string): boolean =>
    permissions.length === 0 ||
    permissions.some(({ power, exceptPowers }) => power === '*' && !exceptPowers?.includes(act));

  const acts = expressActs.filter((act) => !named.includes(act) && isGiven(act));
  // A paper that names loans, or excepts them, says enough about a CCB.
  return acts.includes('sign_credit_contract') ? acts : acts.filter((act) => act !== 'issue_credit_note');
};

const unboundedGrants = (company: Company): Doubt[] =>
  (company.instruments ?? []).flatMap((paper, position): Doubt[] => {
    const chain = chainOf(company, paper.id).filter(isPowerOfAttorney);
    if (paper.kind !== 'procuracao' || chain.some(({ powers }) => powers)) return [];

    const { people = [] } = company;
    const powers = unnamedActs(company, paper);
    const isHolder = (entry: Representative): boolean =>
      delegationOf(company, entry).at(-1) === entry && chainOf(company, entry.instrument).includes(paper);
    const holders = powers.length > 0 ? people.filter(isHolder) : [];
    if (holders.length === 0) return [];

    return [
      {
        code: 'grant_unbounded',
        path: ['instruments', position],
        sentence: sentences.grant_unbounded(powers),
        confirmation: confirmationOf(['grant_unbounded', paper.id, paper.issued, powers], []),
        span: hullOf(holders.map((entry) => timeInOffice(company, entry))),
        waits: [
          { kind: 'holders', people: holders.map((one) => people.indexOf(one)), start: -Infinity, powers },
        ],
      },
    ];
  });

const replacedOfficers = (company: Company): Doubt[] =>
  keptOfficers(company).flatMap(({ entry, day, confirmation, isAfterTerm }) =>
    aboutEntry(
      company,
      entry,
      {
        code: 'seems_replaced',
        sentence: sentences.seems_replaced(day, 'instrument'),
        confirmation,
        isAfterTerm,
      },
      { start: Date.parse(startOfDay(day)) },
    ),
  );

const editedTerms = ({ company, edits }: Examined): Doubt[] =>
  edits.flatMap((edit) => {
    if (edit.code === 'partner_removed') return [];

    const { code, lastDay, confirmation } = edit;
    const described = { code, sentence: sentences[code](lastDay), confirmation };
    return (company.people ?? [])
      .filter((entry) => !isOfHeadOffice(entry) && isEditedTerm(company, entry, edit))
      .flatMap((entry) => aboutEntry(company, entry, described, { start: Date.parse(endOfDay(lastDay)) }));
  });

export const holderDoubts = (examined: Examined): Doubt[] => {
  const { company } = examined;
  const ofPapers = company.instruments
    ? [...unlinkedAttorneys(company), ...unboundedGrants(company), ...replacedOfficers(company)]
    : [];
  return [...ofPapers, ...editedTerms(examined)];
};

/** Doubts about a branch's copies of the rules and officers that its head office has replaced. */
export const copyDoubts = ({ company, compiled }: Examined, branch: Company, headOffice: Company): Doubt[] =>
  keptCopies(branch, headOffice).flatMap(({ path, day, confirmation }): Doubt[] => {
    const [list, position] = path;
    const start = Date.parse(startOfDay(day));
    const described: Described = {
      code: 'seems_replaced',
      sentence: sentences.seems_replaced(day, 'head office'),
      confirmation,
    };
    const entry = list === 'people' ? company.people?.[position] : undefined;
    if (entry) return aboutEntry(company, entry, described, { start });

    const clauses = [...compiled().stated, ...compiled().explicit].filter(
      (one) => positionOf(one) === position,
    );
    const span = intersection(hullOf(clauses.map(({ rule }) => spanOf(rule))), { start, end: Infinity });
    const without = clauses.map((clause) => refOf(compiled(), clause));
    const waits = clauses.map(({ rule }) => ({
      kind: 'acts' as const,
      reach: { ...reachOf(rule), ...datesOf(span) },
      stricter: { without },
    }));
    return isEmpty(span) ? [] : [{ ...described, path, span, waits }];
  });
