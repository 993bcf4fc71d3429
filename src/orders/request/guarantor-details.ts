import type { FieldViolation } from '../../platform/http/problem.ts';
import { type CodedViolation, violation } from '../../shared/wording/violations/violations.ts';
import type { PartialRequest } from './request.ts';

/** Checks that each entry of `guarantorDetails` describes one person among the guarantors, without contradiction. */
export const checkGuarantorDetails = ({
  guarantors,
  guarantorDetails = [],
}: PartialRequest): FieldViolation[] => {
  if (!guarantors) return [];

  const undescribed = new Set(guarantors.map(({ document }) => document));
  return guarantorDetails.flatMap(({ document, maritalStatus, spouse, spouseSigns }, index) => {
    const refuse = (field: string, detail: CodedViolation) => [
      { pointer: `/guarantorDetails/${index}/${field}`, ...detail },
    ];

    if (!undescribed.delete(document)) return refuse('document', violation('guarantor_repeated'));
    if (spouse?.document === document) return refuse('spouse/document', violation('spouse_is_guarantor'));
    if (maritalStatus === 'unmarried' && (spouse || spouseSigns))
      return refuse('maritalStatus', violation('guarantor_unmarried'));
    return [];
  });
};
