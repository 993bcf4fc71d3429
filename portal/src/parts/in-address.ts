import { useNavigate, useSearch } from '@tanstack/react-router';
import { useEffect, useRef, useState } from 'react';

const useAnySearch = () => useSearch({ strict: false });

type Name = keyof ReturnType<typeof useAnySearch>;

/**
 * Like `useState`, for a filter that lives in a parameter of the page's address, so that Back, a reload and a link keep
 * it. The route must list the parameter. An empty text removes it.
 */
export const useInAddress = (name: Name): [value: string, set: (value: string) => void] => {
  const stored = useAnySearch()[name] ?? '';
  const navigate = useNavigate();

  // The router answers later than a keystroke, so the field shows its own copy until the address has caught up.
  const [value, setValue] = useState(stored);
  const writing = useRef(0);
  useEffect(() => {
    if (writing.current === 0) setValue(stored);
  }, [stored]);

  const set = (next: string): void => {
    setValue(next);
    writing.current += 1;
    void navigate({
      to: '.',
      search: (before) => ({ ...before, [name]: next || undefined }),
      hash: true,
      replace: true,
      resetScroll: false,
    }).finally(() => {
      writing.current -= 1;
    });
  };
  return [value, set];
};

/** Like `useInAddress`, for the cursors of a list's earlier pages, first to last. */
export const useCursors = (): [cursors: string[], set: (cursors: readonly string[]) => void] => {
  const [text, setText] = useInAddress('pagina');
  return [text ? text.split(',') : [], (cursors) => setText(cursors.join(','))];
};
