import type { Doubt } from './finding.ts';
import { isCheckFile, type PlanFiles, type PlanSql } from './plan-folder.ts';
import { statementsOf } from './statements.ts';

// The files of a plan's folder that do not do what their author must have meant.

/** Whether a file has only queries whose rows nobody reads. One that calls a function, such as `setval`, may do work. */
const isIdleQuery = ({ path, sql }: PlanSql): boolean => {
  const texts = statementsOf(sql).map(({ text }) => text);
  const isQuery = (text: string): boolean =>
    /^(select|with) /i.test(text) && !/ (into|update|delete) /i.test(text);

  return texts.length > 0 && texts.every(isQuery) && (/check/i.test(path) || !texts.join().includes(' ( '));
};

const about =
  (words: string) =>
  (path: string): Doubt => ({ finding: `file:${path}`, words: `${path} ${words}` });

const numberOf = (path: string): number => Number(/\/(\d+)/.exec(path)?.[1]);

/** Files run in the order of their names as text, so `100-…` comes before `20-…`. */
const orderDoubts = (files: readonly PlanSql[]): Doubt[] =>
  files.flatMap(({ path }, at) => {
    const next = files[at + 1]?.path ?? '';
    return numberOf(path) > numberOf(next)
      ? about(`runs before ${next}, because names are sorted as text. Give their numbers the same length.`)(
          path,
        )
      : [];
  });

export const fileDoubts = (files: PlanFiles): Doubt[] => {
  const { before, after, transform, unmerged = [], unfinished = [], stray = [] } = files;
  const checks = transform.filter(isCheckFile);
  const others = [...before, ...after, ...transform].filter((file) => !checks.includes(file));

  const pathsOf = (some: readonly PlanSql[]): string[] => some.map(({ path }) => path);

  return [
    ...unmerged.map(about('does not run. Merge it into the file beside it, and delete it.')),
    ...unfinished.map(about('does not run, because it still has a gap.')),
    ...stray.map(
      about('does not run. Only files that end in .sql and lie directly in ddl/, views/ or transform/ do.'),
    ),
    ...pathsOf(others.filter(isIdleQuery)).map(
      about('has only a query, whose rows are ignored. A check must be named transform/….check.sql.'),
    ),
    ...pathsOf(checks.filter(({ sql }) => statementsOf(sql).length === 0)).map(
      about('has no query, so it checks nothing.'),
    ),
    ...orderDoubts([...before, ...after].filter(({ path }) => path.startsWith('ddl/'))),
    ...orderDoubts(transform),
  ];
};
