import { Button } from '@mantine/core';
import { type ReactNode, useId } from 'react';
import type { useAction } from './action.ts';
import { Dialog } from './dialog.tsx';
import { Form } from './form.tsx';

/** A dialog with a form, its errors, and a button that sends it. */
export const FormDialog = ({
  title,
  action,
  send,
  close,
  disabled = false,
  children,
}: {
  title: string;
  action: string;
  send: ReturnType<typeof useAction<[]>>;
  close: () => void;
  /** Whether the form may not be sent yet. */
  disabled?: boolean;
  children: ReactNode;
}) => {
  const id = useId();

  return (
    <Dialog
      opened
      onClose={close}
      title={title}
      actions={
        <>
          <Button variant="default" onClick={close}>
            Fechar
          </Button>
          <Button type="submit" form={id} loading={send.busy} disabled={disabled}>
            {action}
          </Button>
        </>
      }
    >
      <Form id={id} send={send.run} problem={send.problem} className="stack">
        {children}
      </Form>
    </Dialog>
  );
};
