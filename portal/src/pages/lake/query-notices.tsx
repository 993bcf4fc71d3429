import type { QueryNotice } from '../../../../src/client/openapi.ts';
import { queryNoticeWords } from '../../../../src/shared/wording/query-notices.ts';
import type { ApiProblem } from '../../api/problem.ts';
import { Notice } from '../../parts/notice.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { ClosedTable } from './closed-table.tsx';
import { sqlErrorWords } from './sql-errors.ts';
import { sqlHint } from './sql-hints.ts';

/** Says how a query was read where its author may have meant something else, and what to write instead. */
export const QueryNotices = ({ notices = [] }: { notices: readonly QueryNotice[] | undefined }) =>
  queryNoticeWords(notices).map(({ title, remedy }) => (
    <Notice key={title} tone="warn" title={title}>
      <p>{remedy}</p>
    </Notice>
  ));

type ProblemProps = { problem: ApiProblem; sql?: string; tables?: readonly string[]; retry?: () => unknown };

/** Says why a query failed. The engine's own message is shown at once only if it has no translation. */
export const QueryProblem = ({ problem, sql = '', tables, retry }: ProblemProps) => {
  if (problem.table) return <ClosedTable table={problem.table} />;

  const words = sqlErrorWords(problem);
  if (!words)
    return (
      <ProblemNotice problem={problem} retry={retry}>
        <pre>{problem.violations.map(({ text }) => text).join('\n') || problem.detail}</pre>
      </ProblemNotice>
    );

  const hint = sqlHint(sql, problem, tables);
  return (
    <Notice tone="bad" title={words.title}>
      {hint && <p>{hint}</p>}
      <details>
        <summary>Mensagem original</summary>
        <pre lang="en">{problem.detail}</pre>
      </details>
    </Notice>
  );
};
