import { Button } from '@mantine/core';
import { useState } from 'react';
import type { CompanyMandate } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import type { Names } from '../../../../src/shared/wording/mandates.ts';
import { date } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { Confirm } from '../../parts/confirm.tsx';
import { Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';
import classes from './companies.module.css';
import { EntryLines } from './entry-state.tsx';
import { approvalWords } from './words/entries.ts';

type Props = { view: CompanyMandate; names: Names };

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
      <ul className={`lines mandate-lines ${classes.spread}`}>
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
