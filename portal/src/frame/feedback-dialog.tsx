import { Button } from '@mantine/core';
import { useState } from 'react';
import { useAction } from '../parts/action.ts';
import { Dialog } from '../parts/dialog.tsx';
import { AreaField, SegmentField } from '../parts/field.tsx';
import { ProblemNotice } from '../parts/problem-notice.tsx';
import { useDesk } from '../session/session.tsx';

const answers = [
  { value: 'sim', name: 'Ajudou' },
  { value: 'nao', name: 'Não ajudou' },
];

/** Dialog for feedback on the current page. The feedback is listed under Administração. */
export const FeedbackDialog = ({ onClose }: { onClose: () => void }) => {
  const { call } = useDesk();
  const [helpful, setHelpful] = useState('sim');
  const [text, setText] = useState('');
  const send = useAction(async () => {
    const page = window.location.pathname.replace(/^\/portal/, '');
    const body = { page, helpful: helpful === 'sim', text: text.trim() || undefined };
    await call('POST /v1/feedback', { body });
    onClose();
  });
  return (
    <Dialog
      opened
      onClose={onClose}
      title="O que você achou desta página?"
      actions={
        <>
          <Button variant="default" onClick={onClose}>
            Agora não
          </Button>
          <Button type="submit" loading={send.busy} onClick={() => void send.run()}>
            Enviar
          </Button>
        </>
      }
    >
      {send.problem && <ProblemNotice problem={send.problem} />}
      <SegmentField label="Ela ajudou você?" value={helpful} onChange={setHelpful} options={answers} />
      <AreaField
        label="O que mudaria"
        hint="Sem dados de clientes"
        required={false}
        maxLength={2_000}
        value={text}
        onChange={setText}
      />
    </Dialog>
  );
};
