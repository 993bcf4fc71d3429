import { useEffect, useRef, useState } from 'react';

export type Search = {
  /** The text of the command palette, or null while it is closed. */
  readonly text: string | null;
  readonly setText: (text: string) => void;
  readonly open: () => void;
  readonly close: () => void;
  /** Reports that the palette's field has the focus, and takes the keys itself from now on. */
  readonly onReady: () => void;
};

/** The command palette's state. What is typed or pasted while the palette is still loading goes into its text. */
export const useSearchState = (): Search => {
  const [text, setText] = useState<string | null>(null);
  // A ref, because the next key may arrive before React has rendered.
  const phase = useRef<'closed' | 'opening' | 'open'>('closed');

  useEffect(() => {
    const take = (event: Event, edit: (before: string) => string | null): void => {
      event.preventDefault();
      event.stopPropagation();
      setText((before) => edit(before ?? ''));
    };
    const onKey = (event: KeyboardEvent): void => {
      const { key, ctrlKey, metaKey } = event;
      if (phase.current !== 'opening' || ctrlKey || metaKey) return;

      if (key === 'Escape') {
        phase.current = 'closed';
        take(event, () => null);
      } else if (key === 'Backspace') take(event, (before) => before.slice(0, -1));
      // Enter must not submit the form behind the palette.
      else if (key === 'Enter') take(event, (before) => before);
      else if (key.length === 1) take(event, (before) => before + key);
    };
    const onPaste = (event: ClipboardEvent): void => {
      const pasted = event.clipboardData?.getData('text') ?? '';
      if (phase.current === 'opening') take(event, (before) => before + pasted);
    };

    const mounted = new AbortController();
    window.addEventListener('keydown', onKey, { capture: true, signal: mounted.signal });
    window.addEventListener('paste', onPaste, { capture: true, signal: mounted.signal });
    return () => mounted.abort();
  }, []);

  return {
    text,
    setText: (typed) => setText((before) => (before === null ? null : typed)),
    open: () => {
      if (phase.current !== 'closed') return;
      phase.current = 'opening';
      setText('');
    },
    close: () => {
      phase.current = 'closed';
      setText(null);
    },
    onReady: () => {
      if (phase.current === 'opening') phase.current = 'open';
    },
  };
};
