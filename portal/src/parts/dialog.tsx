import { Modal, type ModalProps } from '@mantine/core';
import type { ReactNode } from 'react';

/**
 * A dialog with a title and buttons. It renders its own title, because Mantine's would add a banner landmark
 * to the page.
 */
export const Dialog = ({
  title,
  actions,
  children,
  ...modal
}: { title: string; actions: ReactNode; children: ReactNode } & Pick<
  ModalProps,
  'opened' | 'size' | 'onClose' | 'closeOnEscape' | 'closeOnClickOutside'
>) => (
  <Modal {...modal} withCloseButton={false} attributes={{ content: { 'aria-label': title } }}>
    <h2 className="dialog-title">{title}</h2>
    <div className="dialog-content">{children}</div>
    <div className="dialog-actions">{actions}</div>
  </Modal>
);
