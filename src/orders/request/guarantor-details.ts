import type { FieldViolation } from '../../platform/http/problem.ts';
import type { PartialRequest } from './request.ts';

/** Checks that each entry of `guarantorDetails` describes one person among the guarantors, without contradiction. */
export const checkGuarantorDetails = ({
  guarantors,
  guarantorDetails = [],
}: PartialRequest): FieldViolation[] => {
  if (!guarantors) return [];

  const undescribed = new Set(guarantors.map(({ document }) => document));
  return guarantorDetails.flatMap(({ document, maritalStatus, spouse, spouseSigns }, index) => {
    const refuse = (field: string, message: string) => [
      { pointer: `/guarantorDetails/${index}/${field}`, message },
    ];

    if (!undescribed.delete(document))
      return refuse('document', 'expected one entry for a guarantor of this order');
    if (spouse?.document === document)
      return refuse('spouse/document', 'expected another person than the guarantor');
    if (maritalStatus === 'unmarried' && (spouse || spouseSigns))
      return refuse(
        'maritalStatus',
        'expected a married guarantor, since the entry has spouse or spouseSigns',
      );
    return [];
  });
};
