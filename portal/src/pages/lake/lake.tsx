import { Button, Kbd } from '@mantine/core';
import IconPlay from '@tabler/icons-react/icons/IconPlayerPlay';
import { getRouteApi } from '@tanstack/react-router';
import { useRef, useState } from 'react';
import type { LakeAnswer } from '../../../../src/client/openapi.ts';
import { counted } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Form } from '../../parts/form.tsx';
import { Page, WithList } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { useScratch } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { duration } from '../insights/period.ts';
import { zoneWords } from './cells.ts';
import type { ChartChoice } from './chart.ts';
import { exampleQuery } from './example-query.ts';
import { Result } from './result.tsx';
import { SqlEditor } from './sql-editor.tsx';
import { TablePanel } from './table-panel.tsx';
import { Tables } from './tables.tsx';
import './lake.css';

const route = getRouteApi('/lake');

const maxRows = 1_000;

/** The lake page: the list of tables, a SQL editor, and the details of the selected table. */
export const LakePage = () => {
  const { call } = useDesk();
  const { tabela } = route.useSearch();
  const { state: sql, setState: setSql } = useScratch('sql', () => '');
  const [answer, setAnswer] = useState<LakeAnswer>();
  const [chart, setChart] = useState<ChartChoice | null>(null);
  const tables = useApiQuery('GET /v1/tables');
  const editor = useRef<HTMLTextAreaElement>(null);
  const runQuery = useAction(async () => {
    setAnswer(await call('POST /v1/sql', { body: { sql, maxRows, timeZone: 'America/Sao_Paulo' } }));
  });
  /** Inserts text at the cursor. In an empty editor, wraps it in a SELECT statement. */
  const insert = (text: string): void => {
    const { selectionStart: at = sql.length, selectionEnd: end = at } = editor.current ?? {};
    setSql(sql.trim() === '' ? `SELECT * FROM ${text} LIMIT 100` : sql.slice(0, at) + text + sql.slice(end));
    editor.current?.focus();
  };
  return (
    <WithList title="Lake e SQL" label="Tabelas" className="tables" list={<Tables chosen={tabela} />}>
      <Page
        title="Lake e SQL"
        isListed
        panel={tabela && <TablePanel key={tabela} table={tabela} insert={insert} />}
      >
        <Form send={runQuery.run} className="stack">
          <SqlEditor ref={editor} sql={sql} example={exampleQuery(tables.data?.items)} onChange={setSql} />
          <div className="actions">
            <Button
              leftSection={<IconPlay size={14} aria-hidden />}
              rightSection={<Kbd>Ctrl ↵</Kbd>}
              loading={runQuery.busy}
              disabled={sql.trim() === ''}
              type="submit"
            >
              Executar
            </Button>
            <span role="status" className="soft">
              {answer &&
                !runQuery.busy &&
                `${counted(answer.rows.length, 'linha', 'linhas')}${answer.truncated ? ', e há mais,' : ''} em ${duration(answer.elapsedMs)}, ${zoneWords(answer.timeZone)}`}
            </span>
          </div>
        </Form>
        {runQuery.problem && (
          <ProblemNotice problem={runQuery.problem}>
            <pre>{runQuery.problem.detail}</pre>
          </ProblemNotice>
        )}
        {answer && (
          <Result
            answer={answer}
            chosen={chart}
            choose={setChart}
            isOld={runQuery.busy || runQuery.problem !== undefined}
          />
        )}
      </Page>
    </WithList>
  );
};
