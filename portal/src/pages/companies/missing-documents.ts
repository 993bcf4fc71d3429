import type { CompanyMandate, MandateRepresentative } from '../../../../src/client/openapi.ts';
import { date } from '../../format.ts';

/**
 * Lists the renewals of expired terms of office that the bank lacks, if some act has no signer or needs review.
 * An approval that a rule asks for is not missing until an order needs it.
 */
export const missingOf = ({ record: { people = [], active }, signing, states }: CompanyMandate): string[] => {
  if (active === false) return [];
  const isStuck = signing.some(({ outcome }) => outcome === 'nobody' || outcome === 'needs_review');
  const stateOf = (index: number) => states.people[index]?.state;
  const hasLapsed = (index: number) => stateOf(index) === 'expired' || stateOf(index) === 'unconfirmed';
  // An expired term of office counts as renewed if the person has another term in the same role that has not
  // expired, even one that was later revoked.
  const isRenewed = ({ cpf, cnpj, role }: MandateRepresentative) =>
    people.some(
      (other, index) => other.cpf === cpf && other.cnpj === cnpj && other.role === role && !hasLapsed(index),
    );
  return [
    ...new Set(
      people.flatMap((entry, index) =>
        isStuck && hasLapsed(index) && !isRenewed(entry)
          ? `Renovação do mandato de ${entry.name} (${entry.role}), vencido em ${date(states.people[index]?.until ?? '')}.`
          : [],
      ),
    ),
  ];
};
