import type { CompanyMandate, MandateRepresentative } from '../../../../src/client/openapi.ts';
import { date } from '../../format.ts';
import { upperFirst } from '../../words/words.ts';

/**
 * Lists the documents that the bank lacks: approvals that signing rules depend on and, if some act has no
 * signer or needs review, renewals of expired terms of office.
 */
export const missingOf = ({
  record: { people = [], active },
  facts,
  signing,
  states,
}: CompanyMandate): string[] => {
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
    ...new Set([
      ...people.flatMap((entry, index) =>
        isStuck && hasLapsed(index) && !isRenewed(entry)
          ? `Renovação do mandato de ${entry.name} (${entry.role}), vencido em ${date(states.people[index]?.until ?? '')}.`
          : [],
      ),
      ...facts
        .filter(({ isOnRecord }) => !isOnRecord)
        .map(({ text }) => `${upperFirst(text)}, para os atos que dependem disso.`),
    ]),
  ];
};
