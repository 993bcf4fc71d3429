import type { QuorumInput, Rule } from '../../quorum/contract.ts';
import { isDelegatedId, lintRules, namesIn, parseGroupId } from '../../quorum/quorum.ts';
import { isAttorneyRole } from '../model/papers/attorneys.ts';
import { countsDeparted } from '../model/partners/vacancies.ts';
import { requirementsOf } from '../model/whole-pools.ts';

type Finding = ReturnType<typeof lintRules>[number];

/**
 * Lint findings to ignore. Overlapping amount ranges are the usual way to write "up to", and a delegator or
 * mandatory signer needs no rule that names their role. By-laws often name signers whom another clause covers too;
 * where the stricter clause may be meant as a limit, the record has a doubt.
 */
const harmless = ['band_overlap', 'person_in_no_group', 'redundant_alternative'];

export const vacancies = ['empty_group', 'group_too_small', 'unsatisfiable_alternative'];

/** Whether a rule can be met only with an attorney's signature, while the company's record lists no attorney. */
export const awaitsFirstAttorney = (
  { groups }: Pick<QuorumInput, 'groups'>,
  { alternatives, under, onlyLimits }: Rule,
): boolean =>
  !under &&
  !onlyLimits &&
  (alternatives?.every((one) => namesIn(one, ['group']).some(isAttorneyRole)) ?? false) &&
  !groups.some(({ id, members }) => members.length > 0 && parseGroupId(id).roles.some(isAttorneyRole));

/** Lints the rules as they are worded, with the members of each subgroup back in their role. */
const lintWholeGroups = ({ restrictions: _, ...input }: QuorumInput, days: number): Finding[] => {
  const rules = input.rules.map(({ under: _under, onlyLimits: _onlyLimits, ...rule }) =>
    isDelegatedId(rule.id) ? { ...rule, alternatives: [] } : rule,
  );
  const groups = input.groups.map(({ id, members }) => {
    const parts = input.groups.filter(({ partOf }) => partOf?.includes(id));
    return { id, members: [...members, ...parts.flatMap((part) => part.members)] };
  });
  const pointers = new Map<object | undefined, string>(
    input.groups.flatMap(({ members }, group) =>
      members.map((one, index) => [one, `/groups/${group}/members/${index}`] as const),
    ),
  );

  // `sharesSigners`, which lets one person sign for two partners, needs version 3 of the engine's input.
  const version = rules.flatMap(requirementsOf).some(({ sharesSigners }) => sharesSigners) ? 3 : 2;
  const findings = lintRules({ ...input, version, groups, rules }, { days }).map((finding) => ({
    ...finding,
    pointer: finding.pointer.replace(
      /^\/groups\/(\d+)\/members\/(\d+)/,
      (found, group, index) => pointers.get(groups[group]?.members[index]) ?? found,
    ),
  }));
  return findings.filter(
    (one) =>
      one.code !== 'membership_ends' ||
      one === findings.find(({ code, pointer }) => code === one.code && pointer === one.pointer),
  );
};

/** Adapts two of the quorum engine's lint findings, whose wording would mislead the author of a mandate record. */
const asIntended = (finding: Finding): Finding => {
  // The engine reports a free-text restriction as an error. A mandate has one on purpose, with `review: true`.
  if (finding.code === 'unread_restriction')
    return {
      ...finding,
      severity: 'warning',
      message: 'a reviewer reads this clause for every order that it covers',
    };

  const message =
    'nobody can sign under this rule, because somebody whom it needs is suspended, has died or has a limit';
  return finding.code === 'nobody_eligible' ? { ...finding, message } : finding;
};

/** Returns the engine's lint findings for an input built by `caseOf`, except those that ordinary papers draw. */
export const lintMandate = (input: QuorumInput, days: number): Finding[] => {
  const findings = lintWholeGroups(input, days).map(asIntended);

  // By-laws often allow attorneys before any is appointed. Report such a rule only if nobody else can sign.
  const unmet = new Set(
    findings.flatMap(({ code, pointer }) => (code === 'unsatisfiable_rule' ? pointer : [])),
  );
  const hasSigners = input.rules.some(
    (rule, index) => rule.alternatives && !rule.onlyLimits && !rule.for && !unmet.has(`/rules/${index}`),
  );

  return findings.filter(({ code, pointer }) => {
    const [, list, index, , position, , seat] = pointer.split('/');
    const rule = list === 'rules' ? input.rules[Number(index)] : undefined;
    const alternative = rule?.alternatives?.[Number(position)];
    const isGrant = rule?.under !== undefined;

    // The linter sees neither restrictions nor approvals that can be obtained. `lossesByPower` does.
    if (code === 'quorum_ends') return false;
    if (rule && (rule.alternatives?.length === 0 || isDelegatedId(rule.id))) return false;
    if (alternative && rule?.alternatives?.some(countsDeparted)) return false;
    if (
      rule &&
      hasSigners &&
      awaitsFirstAttorney(input, rule) &&
      [...vacancies, 'unsatisfiable_rule'].includes(code)
    )
      return false;
    // A group of several roles repeats the members of each.
    if (code === 'membership_ends')
      return parseGroupId(input.groups[Number(index)]?.id ?? '').roles.length === 1;
    if (code === 'band_gap' || code === 'band_open_top') return !isGrant && !rule?.onlyLimits;
    if (!vacancies.includes(code) || isGrant) return !harmless.includes(code);

    const awaitsAttorney = namesIn(alternative?.requires?.[Number(seat)] ?? alternative, ['group']).some(
      isAttorneyRole,
    );
    return !awaitsAttorney || unmet.has(`/rules/${index}`);
  });
};
