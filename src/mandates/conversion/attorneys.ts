import type { Reach } from '../../quorum/quorum.ts';
import {
  type Clause,
  type Derived,
  derive,
  isPastPart,
  type Source,
  scopeFields,
  shortened,
  withNeeds,
} from '../model/conversion/clauses.ts';
import { type Part, partition } from '../model/conversion/partition.ts';
import { centsOf, reaisOf } from '../model/fields.ts';
import { holds } from '../model/groups.ts';
import { termOf } from '../model/instruments.ts';
import { validityOf } from '../model/members.ts';
import { reachOf } from '../model/reading/context.ts';
import { reachOfNeeds } from '../model/reading/inference/approvals.ts';
import { specialClauseOf } from '../model/reading/inference/special-clauses.ts';
import { maxOf, minOf } from '../model/reading/wording.ts';
import { documentOf, type Instrument, type Representative, type Signers } from '../model/schema.ts';

/** Rewrites a power of attorney: its rules' acts become `powers`, their ceiling `upTo`, and their co-signers a `require`. */

const holdersOf = ({ company }: Source, { id }: Instrument): Representative[] =>
  (company.people ?? []).filter(({ instrument }) => instrument === id);

const termOfInstrument = ({ company }: Source, { id }: Instrument): Reach => ({
  power: '*',
  ...validityOf(termOf(company, { instrument: id })),
});

const ceilingOf = ({ upTo }: Instrument): number => (upTo === undefined ? Infinity : centsOf(upTo) + 1);

const partsOf = (source: Source, instrument: Instrument, clauses: readonly Clause[]): Part[] =>
  (instrument.powers ?? source.acts).flatMap((power) =>
    partition(source, { ...termOfInstrument(source, instrument), power }, clauses),
  );

const isOneHolder = (
  holders: readonly Representative[],
  { roles = {}, needs = [], ...rest }: Signers,
): boolean => {
  const [[role = '', count] = [], second] = Object.entries(roles);
  const isPlain = !second && needs.length === 0 && Object.keys(rest).length === 0;
  return isPlain && count === 1 && holders.every((entry) => holds(entry, role));
};

/** Returns the rules by which the holders sign each part of the instrument's orders only as one of its clauses says. */
const limitsOf = (source: Source, instrument: Instrument, parts: readonly Part[]): Derived[] => {
  const [holders, term, ceiling] = [
    holdersOf(source, instrument),
    termOfInstrument(source, instrument),
    ceilingOf(instrument),
  ];
  const granted = parts.filter(
    ({ reach }) => instrument.powers?.includes(reach.power) && minOf(reach) < ceiling,
  );

  return granted.flatMap(({ reach, clauses }): Derived[] => {
    const part = maxOf(reach) < ceiling ? reach : { ...reach, band: { minCents: minOf(reach) } };
    const scope = { ...scopeFields(part, term, source.now), instrument: instrument.id };
    if (clauses.length === 0)
      return [{ source: undefined, rule: { ...scope, forbid: true, binds: 'holders' } }];

    const own = clauses.find(({ written }) => written.instrument === instrument.id)?.written;
    const { clause, text, document } = own ?? {};
    const signers = clauses.flatMap(withNeeds);
    if (!text && !document && signers.some((one) => isOneHolder(holders, one))) return [];

    const holdersOnly = clauses.some(({ written }) => written.holdersOnly) || undefined;
    return [
      { source: own, rule: { ...scope, require: shortened(signers), holdersOnly, clause, text, document } },
    ];
  });
};

/** Returns the special clause and the approvals by which one rule of a power of attorney binds its other rules. */
const restrictionsOf = (source: Source, own: Clause, clauses: readonly Clause[]): Derived[] => {
  const whole = reachOf(own.rule);
  const isSpecial = specialClauseOf(own, clauses, source.compiled.rolesOf) !== undefined;
  const require = { require: shortened(own.signers), holdersOnly: own.written.holdersOnly };

  return [
    ...(isSpecial ? [derive(source, own, whole, require)] : []),
    ...reachOfNeeds(own, whole, clauses, source.compiled)
      .filter((part) => !isPastPart(part, whole, source.now))
      .map((part) => derive(source, own, part, { forbid: true, binds: 'holders', unless: own.needs })),
  ];
};

/** Converts a power of attorney that has clauses of its own. */
export const convertPowerOfAttorney = (
  source: Source,
  written: Instrument,
  clauses: readonly Clause[],
): { instrument: Instrument; rules: Derived[] } => {
  const parts = partsOf(source, written, clauses);
  const granted = parts.filter((part) => part.clauses.length > 0).map(({ reach }) => reach);
  const ceiling = Math.max(...granted.map(maxOf));
  const instrument = {
    ...written,
    powers: [...new Set(granted.map(({ power }) => power))],
    ...(ceiling > 0 && ceiling < ceilingOf(written) && { upTo: reaisOf(ceiling - 1) }),
  };

  const hasSeveralRules = new Set(clauses.map((clause) => clause.written)).size > 1;
  const restrictions = hasSeveralRules ? clauses.flatMap((own) => restrictionsOf(source, own, clauses)) : [];
  return { instrument, rules: [...limitsOf(source, instrument, parts), ...restrictions] };
};

/** Keeps the holders of a procuração without rules to the places that the by-laws give them, once those are `delegable`. */
export const keepToByLaws = (
  source: Source,
  instrument: Instrument,
  byLaws: readonly Clause[],
): Derived[] => {
  const holders = holdersOf(source, instrument);
  const countsHolder = ({ roles = {}, mandatory = [] }: Signers): boolean =>
    holders.some(
      (entry) =>
        mandatory.includes(documentOf(entry)) || Object.keys(roles).some((role) => holds(entry, role)),
    );
  const clauses = byLaws
    .map((clause) => ({ ...clause, signers: clause.signers.filter(countsHolder) }))
    .filter(({ rule, signers }) => rule.for === undefined && signers.length > 0);

  return limitsOf(source, instrument, partsOf(source, instrument, clauses));
};
