import { Button } from '@mantine/core';
import { useState } from 'react';
import type { Order, SignedDocument } from '../../../../src/client/openapi.ts';
import { useChange } from '../../parts/action.ts';
import { mistakeIf, refuse } from '../../parts/checks.ts';
import { Confirm } from '../../parts/confirm.tsx';
import { AreaField } from '../../parts/field.tsx';
import { useDesk } from '../../session/session.tsx';

type Props = { order: Order; item: SignedDocument };

/** The button with which a reviewer rejects a signed file that awaits them. */
export const RejectDocument = (props: Props) => {
  const [isOpen, setOpen] = useState(false);

  return (
    <>
      <Button variant="default" size="xs" onClick={() => setOpen(true)}>
        Recusar
      </Button>
      {isOpen && <RejectionDialog {...props} close={() => setOpen(false)} />}
    </>
  );
};

const RejectionDialog = ({ order: { orderKey }, item, close }: Props & { close: () => void }) => {
  const { call } = useDesk();
  const [reason, setReason] = useState('');

  const reject = useChange(async () => {
    refuse(mistakeIf(reason.trim().length < 3, '/reason', 'Escreva o motivo da recusa.'));
    await call('POST /v1/orders/{orderKey}/signed-documents/{sha256}/reject', {
      path: { orderKey, sha256: item.sha256 },
      body: { reason },
    });
    close();
  });

  return (
    <Confirm
      title={`Recusar ${item.name}?`}
      action="Recusar o documento"
      keep="Voltar"
      busy={reject.busy}
      problem={reject.problem}
      onConfirm={() => void reject.run()}
      onClose={close}
    >
      <p>
        Este arquivo não poderá mais ser aceito. A ordem continua aberta para um novo, e as assinaturas que já
        contam são mantidas.
      </p>
      <AreaField
        label="Motivo"
        pointer="/reason"
        required
        maxLength={2_000}
        value={reason}
        onChange={setReason}
      />
    </Confirm>
  );
};
