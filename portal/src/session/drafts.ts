import { useCallback, useEffect, useRef, useState } from 'react';
import { takeOwnRedirect } from './person.ts';
import { useDesk } from './session.tsx';

type Draft<State> = {
  readonly state: State;
  /** The page of a form that is meant to be sent. */
  readonly page?: { readonly title: string; readonly href: string } | undefined;
};

type Drafts = { readonly by: string; readonly forms: Readonly<Record<string, Draft<unknown> | undefined>> };

/**
 * The sessionStorage key of the drafts. They survive a reload or a sign-in redirect, but not closing the tab.
 */
const storageKey = 'lastro.drafts';

/** Reads a user's unsent form drafts. Drafts left in this browser tab by another user are ignored. */
const draftsOf = (by: string): Drafts => {
  try {
    const all = JSON.parse(window.sessionStorage.getItem(storageKey) ?? 'null') as Drafts | null;
    if (all?.by === by) return all;
  } catch {
    // Storage is unavailable in some private windows.
  }
  return { by, forms: {} };
};

const storeDrafts = (drafts: Drafts): void => {
  try {
    window.sessionStorage.setItem(storageKey, JSON.stringify(drafts));
  } catch {
    // If storage is full or unavailable, drafts last only as long as the page.
  }
  window.dispatchEvent(new Event(storageKey));
};

const storeDraft = (by: string, name: string, draft: Draft<unknown> | undefined): void =>
  storeDrafts({ by, forms: { ...draftsOf(by).forms, [name]: draft } });

const unsentOf = (by: string) =>
  Object.entries(draftsOf(by).forms).flatMap(([name, draft]) => (draft?.page ? { name, ...draft.page } : []));

/** The forms that the user has started in this tab and not sent. */
export const useUnsent = () => {
  const by = useDesk().person.id;
  const [drafts, setDrafts] = useState(() => unsentOf(by));
  useEffect(() => {
    const refresh = (): void => setDrafts(unsentOf(by));
    window.addEventListener(storageKey, refresh);
    return () => window.removeEventListener(storageKey, refresh);
  }, [by]);

  const discard = (name: string): void => storeDraft(by, name, undefined);
  return { drafts, discard };
};

/** Makes the browser ask before it closes a tab that holds an unsent form, whichever page is showing. */
export const useUnsentWarning = (): void => {
  const by = useDesk().person.id;
  useEffect(() => {
    const warn = (event: BeforeUnloadEvent): void => {
      if (!takeOwnRedirect() && unsentOf(by).length > 0) event.preventDefault();
    };
    window.addEventListener('beforeunload', warn);
    return () => window.removeEventListener('beforeunload', warn);
  }, [by]);
};

const currentPage = (): Draft<unknown>['page'] => ({
  title: window.document.querySelector('main h1')?.textContent ?? 'Formulário',
  href: window.location.pathname + window.location.search,
});

const always = (): boolean => true;
const never = (): boolean => false;

/**
 * Form state that survives a reload, back navigation or session expiry until the tab is closed. Starts from
 * the draft saved under `name`, or else from `initial`. Call `forget` after submitting. Closing the tab
 * asks for confirmation only while `isToSend` holds for the state.
 */
export const useDraft = <State>(
  name: string,
  initial: () => State,
  isToSend: (state: State) => boolean = always,
) => {
  const by = useDesk().person.id;
  const [before] = useState(() => draftsOf(by).forms[name] as Draft<State> | undefined);
  const [state, setNow] = useState<State>(() => before?.state ?? initial());
  const latest = useRef(state);
  const page = useRef(before?.page);
  const save = useCallback(
    (draft: Draft<State> | undefined): void => {
      page.current ??= currentPage();
      storeDraft(by, name, draft && { ...draft, page: isToSend(draft.state) ? page.current : undefined });
    },
    [by, name, isToSend],
  );
  const setState = useCallback(
    (next: State): void => {
      latest.current = next;
      setNow(next);
      save({ state: next });
    },
    [save],
  );
  /**
   * Applies a change to the latest state. For asynchronous callers, such as an upload, whose copy of the
   * state may be stale.
   */
  const update = (change: (state: State) => State): void => setState(change(latest.current));
  const forget = (): void => save(undefined);
  return { state, setState, update, forget, wasRestored: before !== undefined };
};

/** Like `useDraft`, for input that is no loss, such as a query or a report's filters. Closing the tab drops it without a warning. */
export const useScratch = <State>(name: string, initial: () => State) => useDraft(name, initial, never);
