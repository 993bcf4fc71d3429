import { Button, Kbd, SegmentedControl, TextInput } from '@mantine/core';
import IconPlay from '@tabler/icons-react/icons/IconPlayerPlay';
import { getRouteApi, Link } from '@tanstack/react-router';
import { lazy, Suspense, useMemo, useRef, useState } from 'react';
import type { LakeAnswer } from '../../../../src/client/openapi.ts';
import { counted } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Form } from '../../parts/form.tsx';
import { Page, WithList } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { useScratch } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { duration } from '../insights/period.ts';
import { chartOf } from './chart.ts';
import { exampleQuery } from './example-query.ts';
import { ResultTable } from './result-table.tsx';
import { SqlEditor } from './sql-editor.tsx';
import { TablePanel } from './table-panel.tsx';
import './lake.css';

const route = getRouteApi('/lake');

const ResultChart = lazy(() => import('./result-chart.tsx'));

const maxRows = 1_000;

/** The lake page: the list of tables, a SQL editor, and the details of the selected table. */
export const LakePage = () => {
  const { call } = useDesk();
  const { tabela } = route.useSearch();
  const { state: sql, setState: setSql } = useScratch('sql', () => '');
  const [answer, setAnswer] = useState<LakeAnswer>();
  const tables = useApiQuery('GET /v1/tables');
  const editor = useRef<HTMLTextAreaElement>(null);
  const runQuery = useAction(async () => {
    setAnswer(await call('POST /v1/sql', { body: { sql, maxRows } }));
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
                `${counted(answer.rows.length, 'linha', 'linhas')}${answer.truncated ? ', e há mais,' : ''} em ${duration(answer.elapsedMs)}`}
            </span>
          </div>
        </Form>
        {runQuery.problem && (
          <ProblemNotice problem={runQuery.problem}>
            <pre>{runQuery.problem.detail}</pre>
          </ProblemNotice>
        )}
        {answer && <Result answer={answer} isOld={runQuery.busy || runQuery.problem !== undefined} />}
      </Page>
    </WithList>
  );
};

const shapes = [
  { value: 'table', label: 'Tabela' },
  { value: 'chart', label: 'Gráfico' },
  { value: 'both', label: 'Ambos' },
];

/** Shows a query result as a table, and as a chart if its columns allow one. */
const Result = ({ answer, isOld }: { answer: LakeAnswer; isOld: boolean }) => {
  const [shape, setShape] = useState('both');
  const chart = useMemo(() => chartOf(answer), [answer]);
  return (
    <div className={isOld ? 'answer old' : 'answer'}>
      {chart && (
        <SegmentedControl aria-label="Mostrar como" value={shape} onChange={setShape} data={shapes} />
      )}
      {chart && shape !== 'table' && (
        <Suspense>
          <ResultChart chart={chart} />
        </Suspense>
      )}
      {(!chart || shape !== 'chart') && <ResultTable answer={answer} />}
    </div>
  );
};

/** Labels of the lake's layers (the first part of a table name), most useful layer first. */
const layers: Record<string, string> = { gold: 'refinadas', silver: 'conferidas', bronze: 'como chegaram' };

const layerOf = (table: string): string => table.split('.')[0] ?? '';

const layerRank = (layer: string): number => {
  const known = Object.keys(layers);
  return known.includes(layer) ? known.indexOf(layer) : known.length;
};

const Tables = ({ chosen }: { chosen: string | undefined }) => {
  const [wanted, setWanted] = useState('');
  const text = wanted.trim().toLocaleLowerCase('pt-BR');
  return (
    <>
      <TextInput
        aria-label="Procurar tabela"
        placeholder="Procurar tabela"
        value={wanted}
        onChange={({ currentTarget }) => setWanted(currentTarget.value)}
      />
      <QueryResult to={useApiQuery('GET /v1/tables')} waiting="Carregando tabelas">
        {({ items }) => {
          const found = items.filter(({ table, about }) =>
            `${table} ${about}`.toLocaleLowerCase('pt-BR').includes(text),
          );
          if (found.length === 0)
            return (
              <p className="soft">
                {text === ''
                  ? 'Nenhuma tabela ainda. As primeiras aparecem segundos depois da primeira ordem.'
                  : `Nenhuma tabela com “${wanted}”. Tente parte do nome ou do assunto.`}
              </p>
            );
          const groups = [...Map.groupBy(found, ({ table }) => layerOf(table))];
          return groups
            .toSorted(([one], [other]) => layerRank(one) - layerRank(other))
            .map(([layer, tables]) => (
              <details key={layer} open={text !== '' || layer === 'gold' || layer === layerOf(chosen ?? '')}>
                <summary>
                  <strong>{layer}</strong> <small>{layers[layer]}</small>
                </summary>
                <ul>
                  {tables.map(({ table }) => (
                    <li key={table}>
                      <Link
                        to="/lake"
                        search={{ tabela: table }}
                        replace
                        className="cut"
                        aria-current={table === chosen ? 'true' : undefined}
                      >
                        {table.slice(layer.length + 1)}
                      </Link>
                    </li>
                  ))}
                </ul>
              </details>
            ));
        }}
      </QueryResult>
    </>
  );
};
