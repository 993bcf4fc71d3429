/**
 * Formats and parses the ids that stored mandates give to groups, rules and approvals. The engine treats them as opaque,
 * but certificates and reviewers' stored answers contain them, so their text must not change.
 */

export type GroupIdParts = {
  /** The role that a rule counts, then the other roles that count as it. */
  roles: readonly string[];
  /** The title that sets these members apart within the role. */
  title?: string | undefined;
  /** What else sets them apart: the head office, their powers of attorney, their delegators' roles. */
  qualifiers?: readonly string[];
};

/** For example `diretor+diretora@(presidente)@matriz`. */
export const formatGroupId = ({ roles, title, qualifiers = [] }: GroupIdParts): string =>
  [roles.join('+'), ...(title ? [`(${title})`] : []), ...qualifiers].join('@');

export const parseGroupId = (id: string): GroupIdParts => {
  const [roles = '', ...rest] = id.split('@');
  const title = rest[0]?.startsWith('(') ? rest[0].slice(1, -1) : undefined;
  return { roles: roles.split('+'), title, qualifiers: title === undefined ? rest : rest.slice(1) };
};

/** `version` is that of the company's record, and `position` counts its approvals from 1. */
type ApprovalIdParts = { prefix: string; version: number; position: number };

export const formatApprovalId = ({ prefix, version, position }: ApprovalIdParts): string =>
  `${prefix}v${version}-aprovacao-${position}`;

export const parseApprovalId = (id: string): ApprovalIdParts | undefined => {
  const [found, prefix = '', version, position] = /^(.*)v(\d+)-aprovacao-(\d+)$/.exec(id) ?? [];
  return found ? { prefix, version: Number(version), position: Number(position) } : undefined;
};

const conditionMark = '/condicao-';

/** The id of a restriction that comes from a rule's `needs`. */
export const formatConditionId = (rule: string, position: number): string =>
  `${rule}${conditionMark}${position}`;

export const isConditionId = (id: string): boolean => id.includes(conditionMark);

/** The id of the rule through which a procuração's holders meet a `delegable` rule. */
export const formatDelegatedId = (rule: string, instrument: string): string =>
  `${rule}/delegada/${instrument}`;

export const isDelegatedId = (id: string): boolean => id.includes('/delegada/');
