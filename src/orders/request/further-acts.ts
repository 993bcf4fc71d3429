import type { FieldViolation } from '../../platform/http/problem.ts';
import type { PartialRequest } from './request.ts';

/** Checks that each further act belongs to a party of the order, and is named once. */
export const checkFurtherActs = ({
  requester,
  guarantors,
  power: own,
  furtherActs = [],
}: PartialRequest): FieldViolation[] => {
  if (!requester || !guarantors) return [];

  const parties = [requester, ...guarantors].map(({ document }) => document);
  const seen = new Set([`${requester.document} ${own}`]);

  return furtherActs.flatMap(({ power, party = requester.document }, index) => {
    const refuse = (field: string, message: string) => [
      { pointer: `/furtherActs/${index}/${field}`, message },
    ];

    if (!parties.includes(party))
      return refuse('party', 'expected the requester or a guarantor of this order');
    if (seen.has(`${party} ${power}`))
      return refuse('power', 'the order already has this act for this party');
    seen.add(`${party} ${power}`);
    return [];
  });
};
