import { Button } from '@mantine/core';
import { useState } from 'react';
import type { Invitation, Order, OrderParty, PresentedPerson } from '../../../../src/client/openapi.ts';
import { instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { StateWord } from '../../parts/state.tsx';
import { useDesk } from '../../session/session.tsx';
import { invitationStates } from '../../words/invitations.ts';
import { problemWords } from '../../words/problems.ts';
import { CorrectAddress } from './correct-address.tsx';
import styles from './people.module.css';

/** Returns an order's invitations. The hook polls, because sending an invitation does not change the order's state. */
export const useInvitations = ({ orderKey, state, presentation, remindable }: Order): Invitation[] => {
  const when = state === 'not_tracked' || (presentation.signable && remindable);
  const { data } = useApiQuery('GET /v1/orders/{orderKey}/invitations', {
    path: { orderKey },
    when,
    again: (answer) => (answer?.items.every(({ status }) => status === 'sent') ? 15_000 : 3_000),
  });
  return when ? (data?.items ?? []) : [];
};

type Props = { order: Order; party: OrderParty; person: PresentedPerson; invitation: Invitation };

/** Says whether a signer was invited, with the buttons that correct the address and invite them again. */
export const InvitationLine = ({ order, party, person, invitation }: Props) => {
  const { call, may } = useDesk();
  const [isCorrecting, setCorrecting] = useState(false);
  const resend = useChange(async () => {
    await call('POST /v1/orders/{orderKey}/invitations', {
      path: { orderKey: order.orderKey },
      body: { person: person.id },
    });
  });

  const { status, address, sentAt } = invitation;
  const { tone, word } = invitationStates[status];
  // Nobody checks the powers again after an untracked order's decision, so its invitations are not sent again.
  const mayResend = order.state !== 'not_tracked';
  const lacksAddress = status === 'no_address' && resend.problem?.type === 'conflict';
  const refusal = lacksAddress
    ? 'O cadastro continua sem e-mail'
    : resend.problem && problemWords(resend.problem).title;

  return (
    <div className={styles.invitation}>
      <StateWord tone={tone} tinted={status !== 'sent'}>
        {status === 'sent' && sentAt ? `${word} ${instantInWords(sentAt)}` : word}
      </StateWord>
      {address && <span className="soft">{address}</span>}
      <div className="actions">
        {mayResend && may('mandates:write') && (
          <Button
            variant="subtle"
            size="compact-sm"
            aria-label={`Corrigir o e-mail de ${person.name}`}
            onClick={() => setCorrecting(true)}
          >
            Corrigir
          </Button>
        )}
        {mayResend && may('orders:write') && (
          <Button
            variant="subtle"
            size="compact-sm"
            aria-label={`Reenviar o convite a ${person.name}`}
            loading={resend.busy}
            onClick={() => void resend.run()}
          >
            Reenviar
          </Button>
        )}
      </div>
      <span aria-live="polite" className={refusal ? 'error' : 'soft'}>
        {refusal ?? (resend.done && 'Reenvio pedido')}
      </span>
      {isCorrecting && (
        <CorrectAddress order={order} party={party} person={person} close={() => setCorrecting(false)} />
      )}
    </div>
  );
};
