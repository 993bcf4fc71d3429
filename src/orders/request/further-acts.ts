import type { FieldViolation } from '../../platform/http/problem.ts';
import { type CodedViolation, violation } from '../../shared/wording/violations/violations.ts';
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
    const refuse = (field: string, detail: CodedViolation) => [
      { pointer: `/furtherActs/${index}/${field}`, ...detail },
    ];

    if (!parties.includes(party)) return refuse('party', violation('party_not_in_order'));
    if (seen.has(`${party} ${power}`)) return refuse('power', violation('act_repeated'));
    seen.add(`${party} ${power}`);
    return [];
  });
};
