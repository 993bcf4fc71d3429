import { Button } from '@mantine/core';
import { useState } from 'react';
import type { CompanyMandate, MandateRepresentative } from '../../../../src/client/openapi.ts';
import { date, document, money } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { Confirm } from '../../parts/confirm.tsx';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { upperFirst } from '../../words/words.ts';
import { EntryActions } from './editor/actions.tsx';
import { EntryLines, EntryTerm } from './entry-state.tsx';
import { approvalWords, limitWords } from './words/entries.ts';
import type { Names } from './words/phrases.ts';

type Props = { view: CompanyMandate; names: Names };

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
  const isRenewed = ({ name, role }: MandateRepresentative) =>
    people.some((other, index) => other.name === name && other.role === role && !hasLapsed(index));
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

export const Representatives = ({ view, names }: Props) => (
  <Section title="Representantes">
    <Table
      items={(view.record.people ?? []).map((entry, index) => ({ ...entry, index }))}
      keyOf={({ index }) => index}
      className="mandate stacked"
      empty="Nenhum representante cadastrado."
      columns={[
        {
          name: 'Nome',
          of: ({ name, cpf, cnpj }) => (
            <>
              {name}
              <small>{document(cpf ?? cnpj ?? '')}</small>
            </>
          ),
        },
        { name: 'Cargo', of: ({ role }) => upperFirst(role) },
        {
          name: 'Mandato',
          of: ({ index }) => (
            <>
              <EntryTerm state={view.states.people[index]} />
              <EntryActions view={view} target={{ list: 'people', index }} />
            </>
          ),
        },
        {
          name: 'Alçada e ressalvas',
          className: 'soft',
          of: (entry) => upperFirst(limitWords(entry, names).join('; ')),
        },
      ]}
    />
  </Section>
);

const outcomes: Names = {
  applies: 'vale',
  does_not_apply: 'não se aplica',
  holds: 'consta',
  does_not_hold: 'não consta',
  renewed: 'renovado',
  ended: 'não renovado',
};

export const Approvals = ({ view: { record, states, keptAnswers }, names }: Props) => {
  const { call, may } = useDesk();
  const [chosen, choose] = useState<string>();
  const revoke = useChange(async (approvalId: string) => {
    await call('POST /v1/mandates/approvals/{approvalId}/revoke', { path: { approvalId } });
    choose(undefined);
  });
  const approvals = record.approvals?.map((approval) => approvalWords(approval, names)) ?? [];
  if (approvals.length + keptAnswers.length === 0) return null;
  return (
    <Section title="Aprovações registradas">
      <ul className="lines mandate-lines spread">
        <EntryLines words={approvals} states={states.approvals} />
        {keptAnswers.map(({ id, text, outcome, power, until, maxCents, contractId, reviewer }) => (
          <li key={id}>
            <div>
              {text ? `“${text}”` : 'Mandato ou regra em dúvida'}: {outcomes[outcome ?? ''] ?? 'respondida'}
              <small>
                {[
                  `Revisão de ${reviewer}`,
                  names[power] ?? power,
                  maxCents === null ? 'qualquer valor' : `até ${money(maxCents)} por ordem`,
                  `até ${date(until)}`,
                  contractId && `contrato ${contractId}`,
                ]
                  .filter(Boolean)
                  .join(' · ')}
              </small>
            </div>
            {may('orders:review') && (
              <Button variant="default" size="xs" onClick={() => choose(id)}>
                Revogar
              </Button>
            )}
          </li>
        ))}
      </ul>
      {chosen && (
        <Confirm
          title="Revogar esta aprovação?"
          action="Revogar"
          busy={revoke.busy}
          problem={revoke.problem}
          onConfirm={() => void revoke.run(chosen)}
          onClose={() => choose(undefined)}
        >
          <p>As próximas ordens voltam para revisão. As já decididas não mudam.</p>
        </Confirm>
      )}
    </Section>
  );
};
