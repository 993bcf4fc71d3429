import { Button, Kbd } from '@mantine/core';
import IconPlay from '@tabler/icons-react/icons/IconPlayerPlay';
import { useEffect, useRef, useState } from 'react';
import type { LakeAnswer, SavedQuery } from '../../../../src/client/openapi.ts';
import { counted } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Violations } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { useScratch } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { duration } from '../insights/period.ts';
import { zoneWords } from './cells.ts';
import { ClosedTable, deniedTable } from './closed-table.tsx';
import { exampleQuery } from './example-query.ts';
import { ParameterFields } from './parameter-fields.tsx';
import { type Parameter, parametersIn, typedInLink, withTyped } from './parameters.ts';
import { type EditedQuery, QueryActions } from './query-actions.tsx';
import { Result } from './result.tsx';
import { sharingWords } from './sharing.tsx';
import { SqlEditor } from './sql-editor.tsx';
import { TablePanel } from './table-panel.tsx';

const emptyQuery: EditedQuery = { sql: '', parameters: [], chart: null, timeZone: 'America/Sao_Paulo' };

/** The query in the editor: what is saved, with the user's changes and the values that they typed. */
const useEditedQuery = (saved: SavedQuery | undefined) => {
  const draft = useScratch<Partial<EditedQuery>>(`consulta ${saved?.id ?? ''}`, () => ({}));
  const [typed, setTyped] = useState(typedInLink);

  const { sql, parameters: known, chart, timeZone } = { ...(saved ?? emptyQuery), ...draft.state };
  const declared = parametersIn(sql, known, typed);
  const change = (part: Partial<EditedQuery>): void => draft.setState({ ...draft.state, ...part });
  const retype = (name: string, type: Parameter['type']): void =>
    change({ parameters: [...known.filter((each) => each.name !== name), { name, type, value: null }] });

  return {
    query: { sql, parameters: withTyped(declared, typed), chart, timeZone },
    fields: { parameters: declared, typed, onChange: setTyped, retype },
    change,
    discardChanges: () => draft.setState({}),
  };
};

/** The SQL editor with its parameters and result. A saved query runs as soon as it is opened. */
export const QueryEditor = ({
  saved,
  table,
}: {
  saved: SavedQuery | undefined;
  table: string | undefined;
}) => {
  const { call } = useDesk();
  const { query, fields, change, discardChanges } = useEditedQuery(saved);
  const { sql, parameters, timeZone } = query;
  const tables = useApiQuery('GET /v1/tables');

  const [answer, setAnswer] = useState<LakeAnswer>();
  const runQuery = useAction(async () =>
    setAnswer(await call('POST /v1/sql', { body: { sql, parameters, timeZone } })),
  );
  const { problem, busy } = runQuery;
  const denied = problem && deniedTable(problem);
  // biome-ignore lint/correctness/useExhaustiveDependencies: only on arrival; the editor is remounted for another query
  useEffect(() => {
    if (saved) void runQuery.run();
  }, []);

  const editor = useRef<HTMLTextAreaElement>(null);
  /** Inserts text at the cursor. In an empty editor, wraps it in a SELECT statement. */
  const insert = (text: string): void => {
    const { selectionStart: at = sql.length, selectionEnd: end = at } = editor.current ?? {};
    change({
      sql: sql.trim() === '' ? `SELECT * FROM ${text} LIMIT 100` : sql.slice(0, at) + text + sql.slice(end),
    });
    editor.current?.focus();
  };

  return (
    <Page
      title={saved?.name ?? 'Lake e SQL'}
      about={saved && [sharingWords(saved), saved.about].filter(Boolean).join(' · ')}
      isListed={!saved}
      panel={table && <TablePanel key={table} table={table} insert={insert} />}
    >
      {saved?.redactedAt && (
        <Notice tone="warn" title="Os dados de uma pessoa foram apagados desta consulta (LGPD)">
          O CPF foi trocado por 000.000.000-01, e o nome por “Pessoa apagada”. O resultado pode ter mudado.
          {saved.isOwn && ' Confira a consulta e salve-a de novo.'}
        </Notice>
      )}
      <Violations value={problem?.violations ?? []}>
        <Form id="consulta" send={runQuery.run} className="stack">
          <SqlEditor
            ref={editor}
            sql={sql}
            example={exampleQuery(tables.data?.items)}
            onChange={(text) => change({ sql: text })}
          />
          {parameters.length > 0 && (
            <div className="selectors">
              <ParameterFields {...fields} />
            </div>
          )}
        </Form>
      </Violations>
      <div className="actions">
        <Button
          leftSection={<IconPlay size={14} aria-hidden />}
          rightSection={<Kbd>Ctrl ↵</Kbd>}
          loading={busy}
          disabled={sql.trim() === ''}
          type="submit"
          form="consulta"
        >
          Executar
        </Button>
        <QueryActions query={query} saved={saved} discardChanges={discardChanges} />
      </div>
      <p role="status" className="soft">
        {answer && !busy && !problem && answerWords(answer)}
      </p>
      {denied && <ClosedTable table={denied} />}
      {problem && !denied && (
        <ProblemNotice problem={problem}>
          {problem.violations.length === 0 && <pre>{problem.detail}</pre>}
        </ProblemNotice>
      )}
      {answer && (
        <Result
          answer={answer}
          chosen={query.chart}
          choose={(chart) => change({ chart })}
          isOld={busy || problem !== undefined}
        />
      )}
    </Page>
  );
};

const answerWords = ({ rows, truncated, elapsedMs, timeZone }: LakeAnswer): string =>
  `${counted(rows.length, 'linha', 'linhas')}${truncated ? ', e há mais,' : ''} em ${duration(elapsedMs)}, no ${zoneWords(timeZone)}.` +
  (truncated ? ' Baixar traz todas.' : '');
