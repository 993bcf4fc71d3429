import { Button, type ButtonProps } from '@mantine/core';
import type { Order } from '../../../src/client/openapi.ts';
import { useDesk } from '../session/session.tsx';
import { problemWords } from '../words/problems.ts';
import { useChange } from './action.ts';

const labelOf = ({ signing }: Order): string => {
  if (!signing) return 'Avisar a empresa';
  return signing.outdated ? 'Decidir de novo e avisar' : 'Lembrar quem assina';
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
  if (!may('orders:write') || !order.remindable) return null;
  return (
    <>
      <Button {...button} onClick={() => void remind.run()} loading={remind.busy} disabled={remind.done}>
        {remind.done ? 'Aviso a caminho' : labelOf(order)}
      </Button>
      <span role="status" className={remind.problem ? 'error' : 'hidden'}>
        {remind.problem && problemWords(remind.problem).title}
      </span>
    </>
  );
};
