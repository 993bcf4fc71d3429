import { ActionIcon, Button, type ButtonProps, CopyButton } from '@mantine/core';
import IconPlus from '@tabler/icons-react/icons/IconPlus';
import IconX from '@tabler/icons-react/icons/IconX';
import type { ReactNode } from 'react';

type Clicked = { onClick: () => void; disabled?: boolean };

export const AddButton = ({ children, ...button }: Clicked & { children: ReactNode }) => (
  <Button
    {...button}
    variant="subtle"
    size="xs"
    className="add"
    leftSection={<IconPlus size={14} aria-hidden />}
  >
    {children}
  </Button>
);

/** A button that removes an item. `what` names the item for screen readers. */
export const RemoveButton = ({ what, ...button }: Clicked & { what: string }) => (
  <ActionIcon {...button} aria-label={`Retirar ${what}`}>
    <IconX size={15} />
  </ActionIcon>
);

/** A button that copies `text` to the clipboard and then shows the label `done`. */
export const CopyText = ({
  text,
  done,
  children,
  ...button
}: { text: string; done: string; children: ReactNode } & ButtonProps) => (
  <CopyButton value={text}>
    {({ copied, copy }) => (
      <Button {...button} onClick={copy}>
        {copied ? done : children}
      </Button>
    )}
  </CopyButton>
);
