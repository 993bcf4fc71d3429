import { Button } from '@mantine/core';
import type { ReactNode } from 'react';
import type { ApiProblem } from '../api/problem.ts';
import { Dialog } from './dialog.tsx';
import { Violations } from './field.tsx';
import { FormErrors } from './form-errors.tsx';

/**
 * A confirmation dialog for an irreversible action. The title names the target, and the children state the
 * consequences.
 */
export const Confirm = ({
  title,
  action,
  keep = 'Manter',
  busy,
  problem,
  onConfirm,
  onClose,
  children,
}: {
  title: string;
  action: string;
  /** Label of the cancel button. */
  keep?: string;
  busy: boolean;
  problem?: ApiProblem | undefined;
  onConfirm: () => void;
  onClose: () => void;
  children: ReactNode;
}) => (
  <Dialog
    opened
    onClose={onClose}
    title={title}
    actions={
      <>
        <Button variant="default" onClick={onClose} disabled={busy} data-autofocus>
          {keep}
        </Button>
        <Button color="var(--danger)" onClick={onConfirm} loading={busy}>
          {action}
        </Button>
      </>
    }
  >
    <FormErrors problem={problem} />
    <Violations value={problem?.violations ?? []}>{children}</Violations>
  </Dialog>
);
