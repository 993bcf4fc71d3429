import { Button, FileButton } from '@mantine/core';
import { type DragEvent, type ReactNode, useRef, useState } from 'react';
import { Notice } from '../notice.tsx';

const maxBytes = 20 * 1024 * 1024;

/**
 * Returns an error message if the file cannot be sent. The size is checked here because the server would
 * close the connection partway through an oversized upload.
 */
const refusalOf = async (
  [file, ...others]: readonly File[],
  isSigned: boolean,
): Promise<string | undefined> => {
  if (!file || others.length > 0) return 'Envie um arquivo de cada vez.';
  if (file.size > maxBytes) return 'Envie um PDF de até 20 MB.';
  if (isSigned && /\.p7[sm]$/i.test(file.name)) return undefined;
  const head = await file
    .slice(0, 5)
    .text()
    .catch(() => '');
  return head === '%PDF-' ? undefined : 'Este arquivo não é um PDF.';
};

/** A drop zone for one PDF, with a button to choose the file instead. */
export const PdfDrop = ({
  label,
  action,
  busy,
  isSigned = false,
  onFile,
  children,
}: {
  /** The drop zone's accessible name. */
  label: string;
  action: string;
  busy: boolean;
  /** Whether the file is a signed document, which may also be a `.p7s`. */
  isSigned?: boolean;
  onFile: (file: File) => void;
  children: ReactNode;
}) => {
  const [isOver, setOver] = useState(false);
  const [refusal, setRefusal] = useState<string>();
  const reset = useRef<() => void>(null);
  const take = async (files: readonly File[]): Promise<void> => {
    const found = await refusalOf(files, isSigned);
    setRefusal(found);
    // Reset the input, or the browser fires no change event when the same file is chosen again.
    reset.current?.();
    if (files[0] && !found) onFile(files[0]);
  };
  const hover = (over: boolean) => (event: DragEvent) => {
    event.preventDefault();
    setOver(over);
  };
  return (
    <>
      <fieldset
        aria-label={label}
        className={isOver ? 'pdf-drop over' : 'pdf-drop'}
        onDragOver={hover(true)}
        onDragLeave={hover(false)}
        onDrop={(event) => {
          hover(false)(event);
          if (!busy) void take([...event.dataTransfer.files]);
        }}
      >
        <p className="soft">{children}</p>
        <FileButton
          resetRef={reset}
          accept={isSigned ? '.pdf,.p7s,.p7m' : '.pdf'}
          onChange={(file) => file && void take([file])}
        >
          {(props) => (
            <Button variant="default" size="xs" loading={busy} {...props}>
              {action}
            </Button>
          )}
        </FileButton>
      </fieldset>
      {refusal && <Notice tone="bad" title={refusal} />}
    </>
  );
};
