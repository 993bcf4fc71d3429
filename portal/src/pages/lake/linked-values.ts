import { useLocation, useNavigate, useRouter } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import type { Typed } from './parameters.ts';

/**
 * The values of a query's or a dashboard's filters. The applied ones live after the address's `#`, so that Back and a
 * reload keep them, and no server logs them.
 */
export const useLinkedValues = () => {
  const navigate = useNavigate();
  // The router's own hash is decoded, which would split a value at its `&`. The window's is written a moment later.
  const { history } = useRouter();
  const hash = useLocation({ select: () => history.location.hash });
  const applied: Typed = useMemo(() => Object.fromEntries(new URLSearchParams(hash.slice(1))), [hash]);

  const [edit, setEdit] = useState({ of: applied, typed: applied });
  const typed = edit.of === applied ? edit.typed : applied;

  return {
    applied,
    typed,
    setTyped: (values: Typed): void => setEdit({ of: applied, typed: values }),
    apply: (): Promise<void> =>
      navigate({
        to: '.',
        search: true,
        hash: new URLSearchParams(typed).toString(),
        replace: true,
        resetScroll: false,
        hashScrollIntoView: false,
      }),
  };
};
