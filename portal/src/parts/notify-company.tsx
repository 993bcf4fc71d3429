import { Button, type ButtonProps } from '@mantine/core';
import { useState } from 'react';
import type { Order } from '../../../src/client/openapi.ts';
import { useDesk } from '../session/session.tsx';
import { remedyText } from '../words/decision.ts';
import { problemWords } from '../words/problems.ts';
import { partyName } from '../words/words.ts';
import { useChange } from './action.ts';
import { useApiQuery } from './api-query.ts';
import { CopyText } from './buttons.tsx';
import { Dialog } from './dialog.tsx';
import { QueryResult } from './query-result.tsx';

const labelOf = ({ signing }: Order): string => {
  if (!signing) return 'Avisar a empresa';
  return signing.outdated ? 'Decidir de novo e avisar' : 'Lembrar quem assina';
};

/** Shows what the company's people would receive, before it is sent. */
const NoticePreview = ({
  orderKey,
  onSend,
  onClose,
}: {
  orderKey: string;
  onSend: () => void;
  onClose: () => void;
}) => {
  const messages = useApiQuery('GET /v1/orders/{orderKey}/remind', { path: { orderKey } });
  const send = (): void => {
    onSend();
    onClose();
  };

  const actions = (
    <>
      <Button variant="default" onClick={onClose}>
        Voltar
      </Button>
      <Button onClick={send} disabled={!messages.data?.items.length}>
        Enviar aviso
      </Button>
    </>
  );
  return (
    <Dialog opened onClose={onClose} size={620} title="Avisar a empresa" actions={actions}>
      {messages.data?.items.length === 0 && (
        <p>Não há a quem avisar: ninguém da empresa pode resolver o impedimento.</p>
      )}
      <QueryResult to={messages} waiting="Preparando o aviso">
        {({ items }) =>
          items.map(({ to, subject, text }) => (
            <div key={`${to} ${text}`} className="box stack">
              <strong>
                Para {to ?? 'pessoa sem nome'}: {subject}
              </strong>
              <p className="message">{text}</p>
            </div>
          ))
        }
      </QueryResult>
    </Dialog>
  );
};

/** Copies why an order cannot be signed, and what would resolve it, as a text for the branch. */
export const CopyExplanation = ({
  order: { presentation, parties, requester, contractId },
}: {
  order: Order;
}) => {
  const lines = [
    [partyName(requester), contractId && `contrato ${contractId}`].filter(Boolean).join(', '),
    presentation.headline,
    ...presentation.details,
    ...parties.flatMap((party) =>
      party.presentation.remedies.map((remedy) => `O que resolve: ${remedyText(remedy)}`),
    ),
  ];
  return (
    <CopyText text={lines.join('\n')} done="Copiado" variant="default" size="xs">
      Copiar para a agência
    </CopyText>
  );
};

/**
 * A button that reminds the signers or, if the order has no quorum, notifies the representatives who cannot
 * sign for a reason that can be fixed, such as an expired mandate. The server decides whether there is anyone
 * to notify.
 */
export const NotifyCompany = ({ order, ...button }: { order: Order } & ButtonProps) => {
  const { call, may } = useDesk();
  const remind = useChange(async () => {
    await call('POST /v1/orders/{orderKey}/remind', { path: { orderKey: order.orderKey } });
  });
  const [isPreviewing, setPreviewing] = useState(false);
  if (!may('orders:write') || !order.remindable) return null;

  return (
    <>
      <Button
        {...button}
        onClick={() => (order.signing ? void remind.run() : setPreviewing(true))}
        loading={remind.busy}
        disabled={remind.done}
      >
        {remind.done ? 'Aviso a caminho' : labelOf(order)}
      </Button>
      <span role="status" className={remind.problem ? 'error' : 'hidden'}>
        {remind.problem && problemWords(remind.problem).title}
      </span>
      {isPreviewing && (
        <NoticePreview
          orderKey={order.orderKey}
          onSend={() => void remind.run()}
          onClose={() => setPreviewing(false)}
        />
      )}
    </>
  );
};
