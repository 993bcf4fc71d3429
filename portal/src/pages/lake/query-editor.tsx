import { Button, Kbd } from '@mantine/core';
import IconPlay from '@tabler/icons-react/icons/IconPlayerPlay';
import { useQueryClient } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useEffect, useRef, useState } from 'react';
import type { LakeAnswer, SavedQuery } from '../../../../src/client/openapi.ts';
import { hiddenDefaultNotices } from '../../../../src/shared/wording/query-notices.ts';
import { instantInWords } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Violations } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { useAreaNames } from '../../parts/names.ts';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { useScratch } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { exampleQuery, sampleQuery } from './example-query.ts';
import { Examples } from './examples.tsx';
import { useLinkedValues } from './linked-values.ts';
import { ParameterFields } from './parameter-fields.tsx';
import { linkValues, type Parameter, parametersIn, withTyped } from './parameters.ts';
import { type EditedQuery, QueryActions } from './query-actions.tsx';
import { QueryNotices, QueryProblem } from './query-notices.tsx';
import { Result } from './result.tsx';
import { sharingWords } from './sharing.tsx';
import { SqlEditor, type SqlEditorHandle } from './sql-editor.tsx';
import { errorRange } from './sql-errors.ts';
import type { Catalog } from './sql-language.ts';
import { TableView } from './table-view.tsx';

const emptyQuery: EditedQuery = { sql: '', parameters: [], chart: null, timeZone: 'America/Sao_Paulo' };

/** The query in the editor: what is saved, with the user's changes and the values that they typed. */
const useEditedQuery = (saved: SavedQuery | undefined) => {
  const draft = useScratch<Partial<EditedQuery> & { basedOn?: string }>(
    `consulta ${saved?.id ?? ''}`,
    () => ({}),
  );
  const { typed, setTyped, applied, apply } = useLinkedValues();

  const { sql, parameters: known, chart, timeZone } = { ...(saved ?? emptyQuery), ...draft.state };
  const declared = parametersIn(sql, known, typed);
  const change = (part: Partial<EditedQuery>): void =>
    draft.setState({ basedOn: saved?.version, ...draft.state, ...part });
  const retype = (name: string, type: Parameter['type']): void =>
    change({ parameters: [...known.filter((each) => each.name !== name), { name, type, value: null }] });

  return {
    query: { sql, parameters: withTyped(declared, typed), chart, timeZone },
    fields: { parameters: declared, typed, onChange: setTyped, retype },
    applied,
    apply,
    change,
    isOutdated: (draft.state.basedOn ?? saved?.version) !== saved?.version,
    keepChanges: () => draft.setState({ ...draft.state, basedOn: saved?.version }),
    discardChanges: () => draft.setState({}),
  };
};

/** What the editor completes. A table's columns are fetched when a query first names it. */
const useCatalog = (): Catalog => {
  const { call } = useDesk();
  const queries = useQueryClient();
  const { data } = useApiQuery('GET /v1/tables');

  const columnsOf: Catalog['columnsOf'] = (table) =>
    queries
      .fetchQuery({
        queryKey: ['columns', table],
        queryFn: async () => (await call('GET /v1/tables/{table}', { path: { table } })).columns,
        staleTime: 300_000,
      })
      .catch(() => []);
  return { tables: data?.items.map(({ table }) => table) ?? [], columnsOf };
};

/** Runs the edited query. An error's place is known only until the SQL changes. */
const useRun = (query: EditedQuery) => {
  const { sql, parameters, timeZone } = query;
  const { call } = useDesk();
  const [result, setResult] = useState<{ answer: LakeAnswer; shown: EditedQuery }>();
  const [sent, setSent] = useState<EditedQuery>();
  const { run, busy, problem } = useAction(async () => {
    setSent(query);
    setResult({ answer: await call('POST /v1/sql', { body: { sql, parameters, timeZone } }), shown: query });
  });

  return {
    run,
    busy,
    problem,
    answer: result?.answer,
    shown: result?.shown,
    sent,
    error: problem && sent?.sql === sql ? errorRange(sql, problem) : undefined,
  };
};

type Props = { saved: SavedQuery | undefined; table: string | undefined };

/** The SQL editor above its result, or above the chosen table. A saved query runs as soon as it is opened. */
export const QueryEditor = ({ saved, table }: Props) => {
  const { query, fields, applied, apply, change, isOutdated, keepChanges, discardChanges } =
    useEditedQuery(saved);
  const { run, busy, problem, answer, shown, sent, error } = useRun(query);
  const catalog = useCatalog();
  const areaName = useAreaNames();
  const navigate = useNavigate();
  const { busca } = useSearch({ from: '/lake' });
  // biome-ignore lint/correctness/useExhaustiveDependencies: only on arrival, and when a link brings other values
  useEffect(() => {
    const isNew = !sent || linkValues(sent.parameters) !== linkValues(query.parameters);
    if (saved && isNew) void run();
  }, [applied]);

  const editor = useRef<SqlEditorHandle>(null);
  const isEmpty = query.sql.trim() === '';
  const insert = (text: string) => editor.current?.insert(isEmpty ? sampleQuery(text) : text);
  const closeTable = () =>
    navigate({ to: '/lake', search: { consulta: saved?.id, busca }, hash: true, replace: true });
  const submit = async (): Promise<void> => {
    void run();
    await apply();
    if (table) await closeTable();
  };

  return (
    <Page
      title={saved?.name ?? 'Lake e SQL'}
      about={saved && [sharingWords(saved, areaName), saved.about].filter(Boolean).join(' · ')}
      isListed={!saved}
    >
      {saved?.redactedAt && (
        <Notice tone="warn" title="Os dados de uma pessoa foram apagados desta consulta (LGPD)">
          <p>
            O CPF foi trocado por 000.000.000-01, e o nome por “Pessoa apagada”. O resultado pode ter mudado.
            {saved.isOwn && ' Confira a consulta e salve-a de novo.'}
          </p>
        </Notice>
      )}
      {saved && isOutdated && (
        <Notice tone="warn" title={`Esta consulta foi salva de novo ${instantInWords(saved.changedAt)}`}>
          <p>O editor mostra as suas alterações, feitas sobre a versão anterior. A versão salva é esta:</p>
          <pre className="saved-sql">{saved.sql}</pre>
          <div className="actions">
            <Button variant="default" size="xs" onClick={discardChanges}>
              Usar a versão salva
            </Button>
            <Button variant="default" size="xs" onClick={keepChanges}>
              Manter as minhas alterações
            </Button>
          </div>
        </Notice>
      )}
      <QueryNotices notices={hiddenDefaultNotices({ ...query, hiddenDefaults: saved?.hiddenDefaults })} />
      <div className="workbench">
        <Violations value={problem?.violations ?? []}>
          <Form id="consulta" send={submit} className="stack">
            <SqlEditor
              ref={editor}
              sql={query.sql}
              example={exampleQuery(catalog.tables)}
              catalog={catalog}
              error={error}
              onChange={(sql) => change({ sql })}
            />
            {query.parameters.length > 0 && (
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
            disabled={isEmpty}
            type="submit"
            form="consulta"
          >
            Executar
          </Button>
          <QueryActions
            query={query}
            shown={table ? undefined : shown}
            saved={saved}
            isOutdated={isOutdated}
            discardChanges={discardChanges}
          />
        </div>
        {isEmpty && !table && !answer && (
          <Examples tables={catalog.tables} onChoose={(sql) => editor.current?.insert(sql)} />
        )}
        {problem && <QueryProblem problem={problem} sql={sent?.sql} tables={catalog.tables} />}
        {table && <TableView key={table} table={table} insert={insert} close={closeTable} />}
        {!table && answer && (
          <Result
            answer={answer}
            chosen={query.chart}
            choose={(chart) => change({ chart })}
            isOld={busy || problem !== undefined}
          />
        )}
      </div>
    </Page>
  );
};
