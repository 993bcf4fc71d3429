import { useQuery, useQueryClient } from '@tanstack/react-query';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import type { Body } from '../api/client.ts';
import { ApiProblem } from '../api/problem.ts';
import { QueryResult } from '../parts/query-result.tsx';
import { useDraft } from './drafts.ts';
import { useDesk } from './session.tsx';

/**
 * Drafts that the server keeps, so that they outlive the tab and erasure finds them. The tab holds only what the
 * server has not acknowledged yet, which covers a reload or an expired session.
 */

export type Saved = { readonly name: string; readonly content: object | null; readonly version: string };

const pauseMs = 600;

/** The last request about each draft. Each waits for the one before, so that a late save cannot undo a deletion. */
const requests = new Map<string, Promise<unknown>>();

const inTurn = <Result,>(name: string, request: () => Promise<Result>): Promise<Result> => {
  const next = (requests.get(name) ?? Promise.resolve()).then(request, request);
  requests.set(name, next);
  return next;
};

/** Loads the draft of this name before it renders a form. */
export const WithSavedDraft = ({
  name,
  children,
}: {
  name: string;
  children: (saved: Saved) => ReactNode;
}) => {
  const { call } = useDesk();
  const saved = useQuery<Saved, ApiProblem>({
    queryKey: ['draft', name],
    queryFn: async () => ({
      name,
      ...(await inTurn(name, () => call('GET /v1/mandates/drafts/{name}', { path: { name } }))),
    }),
    staleTime: 'static',
    gcTime: 0,
  });

  return (
    <QueryResult to={saved} waiting="Carregando o formulário">
      {children}
    </QueryResult>
  );
};

type DraftBody = Omit<Body<'PUT /v1/mandates/drafts/{name}'>, 'basedOn'>;

/** The requests about one draft. Each save carries the version that this window saw last. */
const useStoredDraft = (name: string, loadedVersion: string) => {
  const { call } = useDesk();
  const path = { name };
  const version = useRef(loadedVersion);
  const unanswered = useRef<DraftBody>(undefined);

  const put = async (body: DraftBody): Promise<void> => {
    unanswered.current = body;
    try {
      const saved = await call('PUT /v1/mandates/drafts/{name}', {
        path,
        body: { ...body, basedOn: version.current },
      });
      version.current = saved.version;
      unanswered.current = undefined;
    } catch (problem) {
      const wasRefused = problem instanceof ApiProblem && problem.status >= 400 && problem.status < 500;
      if (wasRefused) unanswered.current = undefined;
      throw problem;
    }
  };

  return {
    save: (body: DraftBody): Promise<void> =>
      inTurn(name, async () => {
        // A save whose response was lost may have been stored. Repeating it tells this window the version.
        if (unanswered.current) await put(unanswered.current);
        await put(body);
      }),
    read: (): Promise<object | null> =>
      inTurn(name, async () => {
        const found = await call('GET /v1/mandates/drafts/{name}', { path });
        version.current = found.version;
        return found.content;
      }),
    remove: (): Promise<void> =>
      inTurn(name, async () => {
        unanswered.current = undefined;
        version.current = (await call('DELETE /v1/mandates/drafts/{name}', { path })).version;
      }),
  };
};

export const useSavedDraft = <State extends object>(
  { name, content, version }: Saved,
  initial: () => State,
  titleOf: (state: State) => string,
) => {
  const queries = useQueryClient();
  const tab = useDraft<State>(`saved ${name}`, () => (content as State | null) ?? initial());
  const [isRestored, setRestored] = useState(tab.wasRestored || content !== null);
  const [isUnsaved, setUnsaved] = useState(false);
  const [page] = useState(() => window.location.pathname + window.location.search);
  const [isOutdated, setOutdated] = useState(false);
  const stored = useStoredDraft(name, version);
  const pending = useRef(tab.wasRestored ? tab.state : undefined);

  const save = (): void => {
    const state = pending.current;
    if (!state) return;

    const body = { title: titleOf(state).slice(0, 300), page, content: state as Record<string, unknown> };
    stored.save(body).then(
      () => {
        setUnsaved(false);
        void queries.invalidateQueries({ queryKey: ['GET /v1/mandates/drafts'] });
        if (pending.current !== state) return;
        pending.current = undefined;
        tab.forget();
      },
      (problem: ApiProblem) => (problem.reason === 'outdated_version' ? setOutdated(true) : setUnsaved(true)),
    );
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: saves after each pause in typing
  useEffect(() => {
    const timer = setTimeout(save, pauseMs);
    return () => clearTimeout(timer);
  }, [tab.state]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: saves once more when the user leaves the form
  useEffect(() => save, []);

  const update = (change: (state: State) => Partial<State>): void =>
    tab.update((state) => {
      pending.current = { ...state, ...change(state) };
      return pending.current;
    });
  const forget = async (): Promise<void> => {
    pending.current = undefined;
    tab.forget();
    await stored.remove().catch(() => undefined);
  };
  const discard = async (): Promise<void> => {
    tab.setState(initial());
    await forget();
    setRestored(false);
  };

  /** Ends a conflict with another window, by taking that window's draft or by replacing it. */
  const settle = async (winner: 'other' | 'own'): Promise<void> => {
    const other = await stored.read().catch(() => undefined);
    if (other === undefined) return setUnsaved(true);

    setOutdated(false);
    if (winner === 'own') return save();

    pending.current = undefined;
    tab.setState((other as State | null) ?? initial());
    tab.forget();
  };

  return { state: tab.state, update, forget, discard, settle, isRestored, isUnsaved, isOutdated };
};
