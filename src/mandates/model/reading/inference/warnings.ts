import type { Compiled } from '../../compile.ts';
import { centsOf } from '../../fields.ts';
import { grantTermOf, validityOf } from '../../members.ts';
import { paperIdOf } from '../../papers/attorneys.ts';
import { type Company, type Instrument, isInferred } from '../../schema.ts';
import { spanOf } from '../../terms.ts';
import type { Warning } from '../../warning.ts';
import { isAboutGrantors } from '../implied-acts.ts';
import { coversAct, minOf, overlaps } from '../wording.ts';

/** Warns about each clause in words that sends orders to review although other rules permit them. */
const clausesInWords = ({ name }: Company, { stated, explicit }: Compiled, now: number): Warning[] => {
  const allows = explicit.filter(({ written }) => written.allow);
  const current = [...stated, ...allows].filter(({ rule }) => spanOf(rule).end > now);
  const message = `this clause sends orders of ${name} to review although other rules permit them; set "addsSigners: true" if it restricts nothing, or else "addsSigners: false"`;

  return current
    .filter(({ written }) => written.review && !written.forbid && written.addsSigners === undefined)
    .filter(({ rule }) =>
      current.some(
        (other) => other.rule.alternatives && other.rule.for === rule.for && overlaps(rule, other.rule),
      ),
    )
    .map(({ path }) => ({ code: 'clause_binds', path, message }));
};

const remedyFor = ({ issued, grantedBy }: Instrument): string =>
  issued && grantedBy
    ? 'if its grantors could grant those acts and amounts, add "grantorsConfirmed: true"; otherwise narrow its "powers" or "upTo"'
    : 'add its "issued" and "grantedBy", or "grantorsConfirmed: true"';

/** Names the attorneys who sign some of their acts only if a reviewer confirms who granted them. */
const uncertainAttorneys = (
  company: Company,
  { rules, restrictions, origins }: Compiled,
  now: number,
): Warning[] => {
  const underOf = new Map(rules.map(({ id, under }) => [id, under]));
  const asking = restrictions
    .filter((restriction) => spanOf(restriction).end > now)
    .flatMap((restriction) =>
      (restriction.metBy ?? [])
        .filter(({ needs }) => needs?.some(isAboutGrantors))
        .map(({ rule = '' }) => ({ restriction, under: restriction.under ?? underOf.get(rule) })),
    );
  if (asking.length === 0 || !company.rules?.some(isInferred)) return [];

  return (company.instruments ?? []).flatMap((instrument, index): Warning[] => {
    const { id, powers, upTo } = instrument;
    const paper = paperIdOf(company, id);
    const own = rules.filter(({ under }) => under === paper);
    const found = asking.find(
      ({ restriction, under }) =>
        under === paper &&
        (upTo === undefined || minOf(restriction) <= centsOf(upTo)) &&
        (powers?.some((act) => coversAct(restriction, act)) ?? true) &&
        (own.length === 0 || own.some((rule) => overlaps(rule, restriction))),
    );
    const holders = (company.people ?? []).filter(
      (entry) => entry.instrument === id && spanOf(validityOf(grantTermOf(company, entry))).end > now,
    );
    if (!found || holders.length === 0) return [];

    const [list, position] = origins.rules.get(found.restriction.id) ?? [];
    const orders =
      list === 'rules' ? `that rules[${String(position)}] restricts` : "above a grantor's ceiling";
    const message = `in ${company.name}, ${holders.map(({ name }) => name).join(', ')} can sign the orders ${orders} only after a review of the procuração "${id}"; ${remedyFor(instrument)}`;
    return [{ code: 'attorney_uncertain', path: ['instruments', index], message }];
  });
};

/** Warns about the reviews that a record's rules cause, and says which field settles each. */
export const clauseWarnings = (company: Company, compiled: Compiled, now: number): Warning[] => [
  ...clausesInWords(company, compiled, now),
  ...uncertainAttorneys(company, compiled, now),
];
