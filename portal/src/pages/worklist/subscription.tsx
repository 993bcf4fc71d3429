import { Button } from '@mantine/core';
import { useState } from 'react';
import type { WorkListSubscription } from '../../../../src/client/openapi.ts';
import { date } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Dialog } from '../../parts/dialog.tsx';
import { SegmentField, TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Notice } from '../../parts/notice.tsx';
import { useDesk } from '../../session/session.tsx';

const periods = [30, 60, 90] as const;

const SubscriptionDialog = ({
  state: { sendsMail, subscription, version },
  shownDays,
  onClose,
}: {
  state: WorkListSubscription;
  shownDays: string;
  onClose: () => void;
}) => {
  const { call } = useDesk();
  const [email, setEmail] = useState(subscription?.email ?? '');
  const [days, setDays] = useState(String(subscription?.days ?? shownDays));
  const [basedOn, setBasedOn] = useState(version);
  const change = useChange(async (isWanted: boolean) => {
    const body = { basedOn, email: email.trim(), days: periods.find((one) => String(one) === days) };
    if (isWanted) await call('PUT /v1/mandates/worklist/subscription', { body });
    else await call('DELETE /v1/mandates/worklist/subscription');
    onClose();
  });
  if (change.problem?.reason === 'outdated_version' && basedOn !== version) {
    setBasedOn(version);
    setEmail(subscription?.email ?? '');
    setDays(String(subscription?.days ?? shownDays));
  }

  const actions = (
    <>
      <Button variant="default" onClick={onClose}>
        Fechar
      </Button>
      {subscription && (
        <Button variant="default" disabled={change.busy} onClick={() => void change.run(false)}>
          Deixar de receber
        </Button>
      )}
      <Button type="submit" form="resumo-semanal" disabled={!sendsMail} loading={change.busy}>
        {subscription ? 'Renovar' : 'Receber'}
      </Button>
    </>
  );
  return (
    <Dialog opened onClose={onClose} title="Resumo semanal por e-mail" actions={actions}>
      <p>
        Chega às segundas-feiras, {subscription ? `até ${date(subscription.until)}` : 'por um ano'}, com os
        totais e um link. No e-mail da sua conta, lista também as empresas.
      </p>
      {!sendsMail && <Notice tone="warn" title="Esta instalação não envia e-mails" />}
      <Form id="resumo-semanal" send={() => change.run(true)} problem={change.problem} className="stack">
        <TextField label="E-mail" pointer="/email" type="email" required value={email} onChange={setEmail} />
      </Form>
      <SegmentField
        label="Vencimentos dos próximos"
        value={days}
        onChange={setDays}
        options={periods.map((one) => ({ value: String(one), name: `${one} dias` }))}
      />
    </Dialog>
  );
};

/** Opens the dialog that starts, renews or ends the user's weekly e-mail. */
export const SubscriptionButton = ({ days }: { days: string }) => {
  const { data } = useApiQuery('GET /v1/mandates/worklist/subscription');
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="default" disabled={!data} onClick={() => setOpen(true)}>
        {data?.subscription ? 'Resumo semanal ativo' : 'Receber por e-mail'}
      </Button>
      {isOpen && data && <SubscriptionDialog state={data} shownDays={days} onClose={() => setOpen(false)} />}
    </>
  );
};
