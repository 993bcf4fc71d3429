import type { Membership, Reservation } from '../../../../quorum/contract.ts';
import type { Compiled } from '../../compile.ts';
import { chainOf } from '../../instruments.ts';
import { delegationOf, sourceGrantOf } from '../../members.ts';
import { grantedAt } from '../../reading/grantors.ts';
import { actsImplying } from '../../reading/implied-acts.ts';
import { type Company, documentOf, type Representative } from '../../schema.ts';
import { endingBy, spanOf } from '../../terms.ts';
import type { HoldersWait } from '../doubt.ts';
import type { WaitContext } from './additions.ts';

/** Makes a doubt about some people a reservation on their memberships, which a reviewer must dismiss. */

/**
 * Returns the positions of the entries, and of those who have their powers from them: by a transfer, or by a procuração
 * that an officer granted while in doubt. The engine itself makes an ordinary sub-delegate as uncertain as the delegator.
 */
const withSuccessors = (
  company: Company,
  { people: positions, start, products }: HoldersWait,
): Set<number> => {
  const { people = [] } = company;
  const doubtful = people.filter((_, position) => positions.includes(position));
  const grantors = Number.isFinite(start) && !products ? doubtful.map(documentOf) : [];

  const isGrantedInDoubt = ({ instrument }: Representative): boolean =>
    chainOf(company, instrument).some(
      (paper) =>
        paper.issued &&
        !paper.grantorsConfirmed &&
        paper.grantedBy?.some((grantor) => grantors.includes(grantor)) &&
        Date.parse(grantedAt(paper)) >= start,
    );
  const follows = (entry: Representative): boolean =>
    !sourceGrantOf(company, entry) &&
    delegationOf(company, entry).some((grant) => doubtful.includes(grant) || isGrantedInDoubt(grant));

  return new Set([...positions, ...people.flatMap((entry, position) => (follows(entry) ? position : []))]);
};

/** Returns a membership with a reservation from an instant on, as one term or two. */
const reservedFrom = (member: Membership, start: number, reservation: Reservation): Membership[] => {
  const reserved = { ...member, reservations: [...(member.reservations ?? []), reservation] };
  const term = spanOf(member);
  if (start <= term.start) return [reserved];

  const from = new Date(start).toISOString();
  if (start < term.end) return [endingBy(member, from), { ...reserved, from }];

  // An unconfirmed extension waits for a reviewer anyway.
  const { extension, ...plain } = reserved;
  if (extension?.status !== 'in_force' || spanOf({ to: extension.to }).end <= start) return [member];
  return [endingBy(member, from), { ...plain, from, to: extension.to ?? null }];
};

export const withHoldersWait = (compiled: Compiled, wait: HoldersWait, context: WaitContext): Compiled => {
  const { company, implied, question } = context;
  const { powers, products, start } = wait;
  const doubtful = withSuccessors(company, wait);

  // The built-in acts are listed one by one, so only the installation's own are added.
  const implying = actsImplying(implied, powers).filter(
    ({ act, isConditional }) => !isConditional && act !== 'issue_credit_note',
  );
  const reservation: Reservation = {
    kind: 'other',
    text: `${question.text}.`,
    ...(powers && { powers: [...powers, ...implying.map(({ act }) => act)] }),
    ...(products && { products }),
  };

  const origins = new Map(compiled.origins.members);
  const groups = compiled.groups.map((group) => {
    const positions = origins.get(group.id) ?? [];
    if (!positions.some((position) => doubtful.has(position))) return group;

    const terms = group.members.flatMap((member, index) => {
      const position = positions[index] ?? -1;
      const parts = doubtful.has(position) ? reservedFrom(member, start, reservation) : [member];
      return parts.map((part) => ({ member: part, position }));
    });
    origins.set(
      group.id,
      terms.map(({ position }) => position),
    );
    return { ...group, members: terms.map(({ member }) => member) };
  });
  return { ...compiled, groups, origins: { ...compiled.origins, members: origins } };
};
