import { ActionIcon, Button, Menu } from '@mantine/core';
import IconCopy from '@tabler/icons-react/icons/IconCopy';
import IconDots from '@tabler/icons-react/icons/IconDots';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import type { Order } from '../../../../src/client/openapi.ts';
import { ApiProblem } from '../../api/problem.ts';
import { instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { blank, mistakeIf, refuse } from '../../parts/checks.ts';
import { Confirm } from '../../parts/confirm.tsx';
import { AreaField, TextField } from '../../parts/field.tsx';
import { FormDialog } from '../../parts/form-dialog.tsx';
import { ButtonLink } from '../../parts/links.tsx';
import { useDesk } from '../../session/session.tsx';
import { partyName } from '../../words/words.ts';
import { useIsClient } from '../companies/links.tsx';
import { RecordSignatures } from './papers.tsx';
import { useRedone } from './redone.tsx';

export const isOpen = ({ status }: Order): boolean => status === 'draft' || status === 'processing';

type DialogProps = { order: Order; close: () => void };

const Cancel = ({ order: { orderKey, requester }, close }: DialogProps) => {
  const { call } = useDesk();
  const cancel = useChange(async () => {
    await call('POST /v1/orders/{orderKey}/cancel', { path: { orderKey } });
    close();
  });
  return (
    <Confirm
      title={`Cancelar a ordem de ${partyName(requester)}?`}
      action="Cancelar ordem"
      busy={cancel.busy}
      problem={cancel.problem}
      onConfirm={() => void cancel.run()}
      onClose={close}
    >
      <p>Ninguém mais poderá assiná-la, e ela não pode ser retomada.</p>
    </Confirm>
  );
};

const Withdraw = ({ order: { orderKey, requester, remindable, state }, close }: DialogProps) => {
  const { call } = useDesk();
  const [reason, setReason] = useState('');
  const withdraw = useChange(async () => {
    refuse(mistakeIf(reason.trim().length < 3, '/reason', 'Escreva o motivo da retirada.'));
    await call('POST /v1/orders/{orderKey}/withdraw', { path: { orderKey }, body: { reason } });
    close();
  });
  return (
    <Confirm
      title={`Retirar a ordem de ${partyName(requester)}?`}
      action="Retirar ordem"
      busy={withdraw.busy}
      problem={withdraw.problem}
      onConfirm={() => void withdraw.run()}
      onClose={close}
    >
      <p>
        {state === 'not_tracked'
          ? 'A alçada que ela ocupa fica livre. Encerre-a também no sistema que colhe as assinaturas.'
          : 'Ninguém mais poderá assiná-la, e a alçada que ela ocupa fica livre.'}
        {remindable && ' Quem foi chamado a assinar recebe um aviso.'}
      </p>
      <AreaField
        label="Motivo"
        pointer="/reason"
        hint="Fica no histórico; quem assina não o vê."
        required
        maxLength={500}
        value={reason}
        onChange={setReason}
      />
    </Confirm>
  );
};

/**
 * A confirmation dialog for re-evaluating the order with current data. If there is then no quorum, the order
 * is put on hold instead of ended.
 */
const DecideAgain = ({ order: { orderKey }, close }: DialogProps) => {
  const { call } = useDesk();
  const decide = useChange(async () => {
    await call('POST /v1/orders/{orderKey}/revalidate', {
      path: { orderKey },
      query: { hold: 'true' },
    }).catch((error: unknown) => {
      // Ignore a 409 Conflict: it means that the order now awaits review or has ended, which its page shows.
      if (!(error instanceof ApiProblem && error.type === 'conflict')) throw error;
    });
    close();
  });
  return (
    <Confirm
      title="Decidir a ordem de novo?"
      action="Decidir de novo"
      keep="Voltar"
      busy={decide.busy}
      problem={decide.problem}
      onConfirm={() => void decide.run()}
      onClose={close}
    >
      <p>
        Os poderes são consultados agora, e sai um novo comprovante. Sem quórum, a ordem fica suspensa e
        guarda as assinaturas.
      </p>
    </Confirm>
  );
};

const Extend = ({ order: { orderKey, signing, remindable }, close }: DialogProps) => {
  const { call } = useDesk();
  const [signingDeadline, setDeadline] = useState('');
  const [reason, setReason] = useState('');
  const extend = useChange(async () => {
    refuse(blank('/signingDeadline', signingDeadline));
    await call('POST /v1/orders/{orderKey}/extend', {
      path: { orderKey },
      body: { signingDeadline, reason },
    });
    close();
  });

  return (
    <FormDialog title="Prorrogar o prazo" action="Prorrogar" send={extend} close={close}>
      <p>
        As assinaturas já colhidas continuam valendo.
        {remindable && ' Quem ainda não assinou recebe o novo prazo.'}
      </p>
      <TextField
        label="Assinar até"
        type="date"
        pointer="/signingDeadline"
        required
        hint={signing?.deadline ? `Prazo atual: ${instantInWords(signing.deadline)}` : undefined}
        value={signingDeadline}
        onChange={setDeadline}
      />
      <AreaField
        label="Motivo"
        pointer="/reason"
        hint="Fica no histórico; quem assina não o vê."
        required={false}
        maxLength={500}
        value={reason}
        onChange={setReason}
      />
    </FormDialog>
  );
};

const dialogs = {
  cancel: Cancel,
  withdraw: Withdraw,
  decide: DecideAgain,
  extend: Extend,
  record: RecordSignatures,
};

/** A link to the new-order form, prefilled from the current order. */
type Copy = { label: string; search: { refazer: string } | { como: string } };

/** The less frequent actions of an order that has not ended. */
const MoreActions = ({
  order,
  copy,
  open,
}: {
  order: Order;
  copy: Copy;
  open: (dialog: keyof typeof dialogs) => void;
}) => {
  const navigate = useNavigate();

  return (
    <Menu>
      <Menu.Target>
        <ActionIcon variant="default" size={34} aria-label="Mais ações">
          <IconDots size={17} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown>
        {order.signing?.deadline && <Menu.Item onClick={() => open('extend')}>Prorrogar o prazo</Menu.Item>}
        <Menu.Item onClick={() => void navigate({ to: '/ordens/nova', search: copy.search })}>
          {copy.label}
        </Menu.Item>
        {isOpen(order) ? (
          <Menu.Item onClick={() => open('cancel')}>Cancelar ordem</Menu.Item>
        ) : (
          <>
            {order.state !== 'not_tracked' && (
              <Menu.Item onClick={() => open('decide')}>Decidir de novo</Menu.Item>
            )}
            <Menu.Item onClick={() => open('withdraw')}>Retirar</Menu.Item>
          </>
        )}
      </Menu.Dropdown>
    </Menu>
  );
};

/** The action buttons available in the order's current state. */
export const OrderActions = ({ order }: { order: Order }) => {
  const { may } = useDesk();
  const [dialog, setDialog] = useState<keyof typeof dialogs | null>(null);
  const { orderKey } = order;
  const { mayRedo } = useRedone(order);
  const copy: Copy = mayRedo
    ? { label: 'Refazer', search: { refazer: orderKey } }
    : { label: 'Duplicar', search: { como: orderKey } };
  const isStaff = !useIsClient();
  const mayChange = may('orders:write') && order.signingState === 'awaiting_signatures';
  const OpenDialog = dialog && dialogs[dialog];

  return (
    <>
      {order.waiting?.reason === 'needs_review' && may('orders:review') && (
        <ButtonLink to="/revisao/$orderKey" params={{ orderKey }}>
          Revisar
        </ButtonLink>
      )}
      {mayChange && isStaff && (
        <Button
          variant={order.presentation.signable ? 'filled' : 'default'}
          onClick={() => setDialog('record')}
        >
          Registrar assinaturas
        </Button>
      )}
      {/* These wrap together, so that the menu is never alone on a line. */}
      <div className="actions">
        {order.certificate && (
          <Button component="a" href={`/v1/orders/${orderKey}/document`} target="_blank" variant="default">
            Comprovante em PDF
          </Button>
        )}
        {may('orders:write') &&
          (isOpen(order) || mayChange || order.state === 'not_tracked' ? (
            <MoreActions order={order} copy={copy} open={setDialog} />
          ) : (
            <ButtonLink
              to="/ordens/nova"
              search={copy.search}
              variant="default"
              className="wide-only"
              leftSection={<IconCopy size={15} aria-hidden />}
            >
              {copy.label}
            </ButtonLink>
          ))}
      </div>
      {OpenDialog && <OpenDialog order={order} close={() => setDialog(null)} />}
    </>
  );
};
