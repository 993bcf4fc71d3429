import { useRef, useState } from 'react';
import type { OrderSheet, OrderSheetRequest } from '../../../../src/client/openapi.ts';
import { useAction } from '../../parts/action.ts';
import { useDesk } from '../../session/session.tsx';

export type ReadOptions = Omit<OrderSheetRequest, 'content'>;

/** The file or pasted text that was read last. It is kept only until the page is left. */
export type Source = {
  readonly id: string;
  /** The file name, or undefined for pasted text. */
  readonly name: string | undefined;
  readonly content: string;
  readonly options: ReadOptions;
  readonly sheet: OrderSheet | 'too-large';
};

const maxBytes = 5 * 1024 * 1024;

const base64Of = async (blob: Blob): Promise<string> =>
  btoa(Array.from(new Uint8Array(await blob.arrayBuffer()), (byte) => String.fromCharCode(byte)).join(''));

/**
 * Sends a file or pasted text to the API for parsing, and again whenever the user changes a parsing option.
 */
export const useSource = (onRead: (sheet: OrderSheet, origin: string) => void) => {
  const { call } = useDesk();
  const [source, setSource] = useState<Source>();
  // Use the latest callback, because the user may edit the form while the file is being read.
  const latest = useRef(onRead);
  latest.current = onRead;
  const read = async (next: Omit<Source, 'sheet'>): Promise<void> => {
    const sheet = await call('POST /v1/orders/batch/read', {
      body: { content: next.content, ...next.options },
    });
    setSource({ ...next, sheet });
    latest.current(sheet, next.id);
  };
  const { run, busy, problem } = useAction((work: () => Promise<void>) => work());
  const open = (blob: Blob, name?: string) =>
    run(async () => {
      const fresh = { id: crypto.randomUUID(), name, options: {} };
      if (blob.size > maxBytes) setSource({ ...fresh, content: '', sheet: 'too-large' });
      else await read({ ...fresh, content: await base64Of(blob) });
    });
  const change = (options: ReadOptions) => run(async () => source && read({ ...source, options }));
  return { source, busy, problem, open, change };
};
