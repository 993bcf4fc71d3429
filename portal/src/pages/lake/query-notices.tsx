import type { QueryNotice } from '../../../../src/client/openapi.ts';
import type { ApiProblem } from '../../api/problem.ts';
import { Notice } from '../../parts/notice.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { ClosedTable } from './closed-table.tsx';
import { sqlErrorWords } from './sql-errors.ts';

const listed = (names: readonly string[]): string => new Intl.ListFormat('pt-BR').format(new Set(names));

/** Warns that a query compared masked columns, and names what to use instead. */
export const MaskNotice = ({ notices = [] }: { notices: readonly QueryNotice[] | undefined }) => {
  if (notices.length === 0) return null;

  const columns = listed(notices.map(({ column }) => column));
  const pseudonyms = listed(notices.flatMap(({ pseudonym }) => pseudonym ?? []));
  return (
    <Notice tone="warn" title={`O resultado pode estar errado: a consulta comparou a máscara de ${columns}`}>
      <p>
        Pessoas diferentes têm a mesma máscara; um CNPJ aparece inteiro.{' '}
        {pseudonyms && (
          <>
            Para juntar, agrupar ou contar CPFs, use <code>{pseudonyms}</code>.{' '}
          </>
        )}
        Para filtrar pelo valor, peça acesso a {listed(notices.map(({ table }) => table))}.
      </p>
    </Notice>
  );
};

/** Says why a query failed. The engine's own message is shown at once only if it has no translation. */
export const QueryProblem = ({ problem, retry }: { problem: ApiProblem; retry?: () => unknown }) => {
  if (problem.table) return <ClosedTable table={problem.table} />;

  const words = sqlErrorWords(problem.detail);
  if (!words)
    return (
      <ProblemNotice problem={problem} retry={retry}>
        <pre>{problem.violations.map(({ text }) => text).join('\n') || problem.detail}</pre>
      </ProblemNotice>
    );

  return (
    <Notice tone="bad" title={words.title}>
      {words.suggestion && (
        <p>
          O nome mais parecido é <code>{words.suggestion}</code>.
        </p>
      )}
      <details>
        <summary>Mensagem original</summary>
        <pre lang="en">{problem.detail}</pre>
      </details>
    </Notice>
  );
};
