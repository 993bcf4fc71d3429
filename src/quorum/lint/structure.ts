import { plainCount } from '../../shared/wording/counted.ts';
import type { Group, Requirement, Rule } from '../contract.ts';
import { compareTexts, isInside } from '../engine/rule-scope.ts';
import type { Finding, LintCode, LintSubject, Severity } from './finding.ts';

/** Returns the distinct members of a group at an instant, including those with an extended term. */
const membersAt = (group: Group | undefined, at: string): Set<string> =>
  new Set(
    (group?.members ?? [])
      .filter(({ from, to, extension }) => isInside({ from, to: extension ? extension.to : to }, at))
      .map(({ person }) => person),
  );

/** The first instant, from `at` on, at which a rule is valid; undefined when it has ended. */
export const firstValid = (
  rule: { from?: string | null; to?: string | null },
  at: string,
): string | undefined => {
  if (rule.to != null && compareTexts(rule.to, at) <= 0) return undefined;
  return rule.from != null && compareTexts(rule.from, at) > 0 ? rule.from : at;
};

type Add = (...finding: [Severity, LintCode, pointer: string, message: string, remedy: string]) => void;

/**
 * Finds the problems that show without running the quorum engine: uninterpreted rules, expired rules, groups
 * that are too small, and people in no group.
 */
export const structureFindings = (subject: LintSubject): Finding[] => {
  const findings: Finding[] = [];
  const add: Add = (severity, code, pointer, message, remedy) => {
    findings.push({ severity, code, pointer, message, remedy });
  };
  for (const [index, rule] of subject.rules.entries()) checkRule(subject, rule, `/rules/${index}`, add);
  for (const [index, { id }] of subject.people.entries()) checkPerson(subject, id, `/people/${index}`, add);
  return findings;
};

const checkRule = (subject: LintSubject, rule: Rule, pointer: string, add: Add): void => {
  const { id } = rule;
  const at = firstValid(rule, subject.at);
  if (at === undefined)
    add(
      'info',
      'rule_ended',
      `${pointer}/to`,
      `rule ${id} has expired`,
      'remove the rule, or renew it if it should still apply',
    );
  else if (rule.coverage === 'unknown' && rule.effect === 'forbid')
    add(
      'error',
      'unread_restriction',
      `${pointer}/coverage`,
      `restriction ${id} is free text: every act that it may cover is undetermined and cannot get a quorum`,
      'convert the text into a complete rule',
    );
  else if (rule.coverage === 'unknown')
    add(
      'warning',
      'unread_rule',
      `${pointer}/coverage`,
      `rule ${id} is free text: an act that no other rule permits is undetermined, not refused`,
      'convert the text into alternatives',
    );
  else checkAlternatives(subject, rule, at, pointer, add);
};

const checkAlternatives = (
  subject: LintSubject,
  { id, alternatives = [] }: Rule,
  at: string,
  pointer: string,
  add: Add,
): void => {
  for (const [a, alternative] of alternatives.entries())
    for (const [r, requirement] of (alternative.requires ?? []).entries()) {
      const group = subject.groups.find((one) => one.id === requirement.group);
      const place = {
        pointer: `${pointer}/alternatives/${a}/requires/${r}`,
        name: `alternative ${alternative.id} of rule ${id}`,
        members: membersAt(group, at),
        at,
      };
      checkSize(requirement, place, add);
    }
};

type Place = { pointer: string; name: string; members: ReadonlySet<string>; at: string };

const checkSize = (
  { group, min, by }: Requirement,
  { pointer, name, members: { size }, at }: Place,
  add: Add,
): void => {
  if (size === 0)
    add(
      'error',
      'empty_group',
      `${pointer}/group`,
      `${name} requires group ${group}, which has no member at ${at}`,
      `add a member to group ${group}, renew a membership that ended, or drop the requirement`,
    );
  else if (typeof min === 'number' && by !== 'weight' && min > size)
    add(
      'error',
      'group_too_small',
      `${pointer}/min`,
      `${name} requires ${plainCount(min, 'person', 'people')} of group ${group}, which has ${size} at ${at}`,
      `lower the minimum to at most ${size}, or add ${min - size} to group ${group}`,
    );
};

const checkPerson = ({ at, groups, rules }: LintSubject, id: string, pointer: string, add: Add): void => {
  const memberships = groups.flatMap(({ id: group, members }) =>
    members.filter(({ person }) => person === id).map((member) => ({ group, ...member })),
  );
  const isMandatory = rules.some(({ alternatives = [] }) =>
    alternatives.some(({ mandatory = [] }) => mandatory.includes(id)),
  );
  if (isMandatory || memberships.some((membership) => isInside(membership, at))) return;
  const others = [...new Set(memberships.map(({ group }) => group))];
  add(
    'warning',
    'person_in_no_group',
    pointer,
    others.length > 0
      ? `${id} is in no group at ${at}: the memberships in ${others.join(', ')} have ended or not begun`
      : `${id} is in no group and in no rule: this person cannot sign anything`,
    `add ${id} to a group, or remove the person`,
  );
};
