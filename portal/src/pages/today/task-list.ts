import type { ReactNode } from 'react';
import type { ApiProblem } from '../../api/problem.ts';
import type { State } from '../../words/order-state.ts';

export type Task = {
  /** Identifies the order, change or company across all lists. */
  key: string;
  link: ReactNode;
  contractId?: string | null;
  amountCents?: number | null;
  /** What is asked of the user. */
  about: ReactNode;
  state: State;
  action?: ReactNode;
};

/** One list of the first screen. */
export type TaskList = {
  /** Its name in the URL that shows it whole. */
  name: string;
  title: string;
  /** What the list leaves out, if the title does not say. */
  scope?: string;
  tasks: Task[];
  /** A link to another page, only if that page lists the same work. */
  page?: ReactNode;
  /** Whether the server has more tasks than `tasks`. */
  isCut: boolean;
  queries: { isLoading: boolean; error: ApiProblem | null; refetch: () => unknown }[];
};

export const joined = (...parts: (string | false | null | undefined)[]): string =>
  parts.filter(Boolean).join(' · ');

/** Leaves each task only in the first list that has it. */
export const withoutRepeats = (lists: readonly TaskList[]): TaskList[] => {
  const seen = new Set<string>();

  return lists.map((list) => {
    const above = list.tasks.filter(({ key }) => seen.has(key)).length;
    const tasks = list.tasks.filter(({ key }) => seen.size < seen.add(key).size);

    // The linked page has all of them, so the heading explains the difference.
    return {
      ...list,
      tasks,
      ...(list.page && above > 0 ? { scope: `além de ${above} nas listas acima` } : {}),
    };
  });
};
