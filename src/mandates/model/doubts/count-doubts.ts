import { dayInBrazil } from '../../../shared/brazil-time.ts';
import { isOwnerRole, roleId, roleStem } from '../../../shared/wording/roles.ts';
import { isOfHeadOffice } from '../branches.ts';
import { countsAs } from '../clauses/counted-people.ts';
import type { Compiled } from '../compile.ts';
import { loweredCountsOf } from '../lowered-counts.ts';
import { timeInOffice } from '../members.ts';
import { countsWholeRole } from '../papers/holders.ts';
import { statedCapitalOf } from '../partners/capital.ts';
import type { Stated } from '../reading/wording.ts';
import { isMistyped, namedRoles } from '../role-spellings.ts';
import { hullOf, intersection, isEmpty, type Span, spanOf } from '../terms.ts';
import { confirmationOf } from '../warning.ts';
import { requirementsOf } from '../whole-pools.ts';
import { type CountWait, type Doubt, type Examined, entryKey, positionOf, refOf } from './doubt.ts';
import { sentences } from './sentences.ts';

/** Doubts about who is missing from those whom "all", "majority" or a share of the capital counts. */

/** A rule's requirement of a proportion of a role, by heads or by capital. */
type Proportion = { clause: Stated; role: string; isOfCapital: boolean };

const proportionsOf = ({ stated, explicit, groupNames }: Compiled): Proportion[] => {
  const names = new Map(groupNames);
  return [...stated, ...explicit].flatMap((clause) =>
    requirementsOf(clause.rule)
      .filter(({ min }) => typeof min === 'string')
      .map(({ group, by }) => ({ clause, role: names.get(group) ?? group, isOfCapital: by === 'weight' })),
  );
};

const waitsOn = (
  compiled: Compiled,
  proportions: readonly Omit<Proportion, 'isOfCapital'>[],
  within: Span,
  rest: Pick<CountWait, 'missing' | 'heldAs'>,
): CountWait[] => {
  const distinct = new Map(proportions.map((one) => [`${one.clause.rule.id} ${one.role}`, one]));
  return [...distinct.values()].flatMap(({ clause, role }) => {
    const span = intersection(within, spanOf(clause.rule));
    return isEmpty(span)
      ? []
      : { kind: 'count' as const, clause: refOf(compiled, clause), role, span, ...rest };
  });
};

const doubtWith = (described: Omit<Doubt, 'span' | 'waits'>, waits: CountWait[]): Doubt[] =>
  waits.length > 0 ? [{ ...described, span: hullOf(waits.map(({ span }) => span)), waits }] : [];

const misspeltRoles = ({ company, compiled }: Examined): Doubt[] => {
  const code = 'role_misspelt';
  const named = [...new Set(namedRoles(company))];
  const meantBy = new Map<string, string[]>();

  return (company.people ?? []).flatMap((entry, position) => {
    const { role, title } = entry;
    const office = `${role}\n${title}`;
    const isMeant = (name: string): boolean =>
      roleStem(name) !== roleStem(role) && !countsAs(entry, name) && isMistyped(name, roleId(role));
    const meant = meantBy.get(office) ?? (named.includes(roleId(role)) ? [] : named.filter(isMeant));
    meantBy.set(office, meant);
    if (meant.length === 0) return [];

    // Quotas count towards the capital in any role.
    const counting = proportionsOf(compiled()).filter(
      (one) => !one.isOfCapital && meant.includes(roleId(one.role)),
    );
    const alike = company.people?.filter((other) => roleId(other.role) === roleId(role)) ?? [];
    const missing = { missing: { heads: alike.length }, heldAs: role };
    const name = counting[0]?.role ?? '';
    return doubtWith(
      {
        code,
        path: ['people', position],
        sentence: sentences[code](role, name),
        confirmation: confirmationOf([code, entryKey(company, entry), name], []),
      },
      waitsOn(compiled(), counting, timeInOffice(company, entry), missing),
    );
  });
};

const dayMs = 86_400_000;

const departedPartners = ({ company, compiled }: Examined): Doubt[] => {
  const hasEnds = company.instruments || company.people?.some(({ until, revokedAt }) => until ?? revokedAt);
  const lowered = hasEnds ? loweredCountsOf(compiled()).filter(({ role }) => isOwnerRole(role)) : [];

  return [...Map.groupBy(lowered, ({ confirmation }) => confirmation)].flatMap(([confirmation, same]) => {
    const [{ start, role, departed, source }] = same as [(typeof same)[number]];
    // The amendment that records a departure is often dated on the partner's last day.
    const restated = statedCapitalOf(company).find((total) => total.start >= start - dayMs);
    const missing = { heads: Math.max(1, departed.length) };
    const waits = same.flatMap((one) => {
      const span = { start, end: Math.min(one.end, restated?.start ?? Infinity) };
      return waitsOn(compiled(), [{ clause: one.source, role }], span, { missing });
    });

    const own = departed.find((entry) => !isOfHeadOffice(entry));
    const position = (own && company.people?.indexOf(own)) ?? -1;
    const path: Doubt['path'] = position < 0 ? ['rules', positionOf(source)] : ['people', position];
    const sentence = sentences.partner_left(role, dayInBrazil(new Date(start)));
    return doubtWith({ code: 'partner_left', path, sentence, confirmation }, waits);
  });
};

const removedPartners = ({ compiled, edits }: Examined): Doubt[] =>
  edits.flatMap((edit) => {
    if (edit.code !== 'partner_removed') return [];

    const { code, confirmation, missing, span } = edit;
    const counting = proportionsOf(compiled()).filter(
      ({ role, isOfCapital }) => isOfCapital || isOwnerRole(role),
    );
    const position = counting[0] ? positionOf(counting[0].clause) : 0;
    return doubtWith(
      { code, path: ['rules', position], sentence: sentences[code](), confirmation },
      waitsOn(compiled(), counting, span, { missing }),
    );
  });

export const countDoubts = (examined: Examined): Doubt[] =>
  examined.company.rules?.some((rule) => rule.template ?? countsWholeRole(rule))
    ? [...misspeltRoles(examined), ...departedPartners(examined), ...removedPartners(examined)]
    : [];
