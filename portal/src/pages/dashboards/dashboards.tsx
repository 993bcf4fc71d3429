import { Button, FileButton } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { Link, useNavigate } from '@tanstack/react-router';
import { useRef, useState } from 'react';
import type { Dashboard } from '../../../../src/client/openapi.ts';
import { shortInstant } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreaNames } from '../../parts/names.ts';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { emptyHeading, type Heading, SaveDialog, sharingWords } from '../lake/sharing.tsx';

/** Lists the dashboards that the user may open, and creates or imports one. */
export const DashboardsPage = () => {
  const areaName = useAreaNames();
  const { call } = useDesk();
  const navigate = useNavigate();
  const queries = useQueryClient();
  const dashboards = useApiQuery('GET /v1/dashboards');
  const [isCreating, setCreating] = useState(false);

  const show = async ({ id }: Dashboard): Promise<void> => {
    await queries.invalidateQueries();
    await navigate({ to: '/paineis/$id', params: { id } });
  };
  const create = async (body: Heading): Promise<void> => show(await call('POST /v1/dashboards', { body }));
  const resetFile = useRef<() => void>(null);
  const apply = useAction(async (file: File | null) => {
    // Choosing the same file again, after correcting it, must count as a change.
    resetFile.current?.();
    if (file) await show(await call('POST /v1/dashboard-files', { body: { yaml: await file.text() } }));
  });

  const actions = (
    <>
      <FileButton
        resetRef={resetFile}
        onChange={apply.run}
        accept=".yaml,.yml"
        inputProps={{ 'aria-label': 'Arquivo do painel' }}
      >
        {(props) => (
          <Button {...props} variant="default" loading={apply.busy}>
            Importar painel
          </Button>
        )}
      </FileButton>
      <Button onClick={() => setCreating(true)}>Novo painel</Button>
    </>
  );
  return (
    <Page title="Painéis" about="Consultas salvas em uma página, com os mesmos filtros." actions={actions}>
      {apply.problem && (
        <ProblemNotice problem={apply.problem}>
          <pre>
            {apply.problem.violations.map(({ pointer, text }) => `${pointer}: ${text}`).join('\n') ||
              apply.problem.detail}
          </pre>
        </ProblemNotice>
      )}
      <QueryResult to={dashboards} waiting="Carregando painéis">
        {({ items }) => (
          <Table
            className="reports stacked"
            items={items}
            keyOf={({ id }) => id}
            empty="Nenhum ainda. Salve consultas em Lake e SQL, e junte-as em um novo painel."
            columns={[
              {
                name: 'Painel',
                of: ({ id, name, about }) => (
                  <>
                    <Link to="/paineis/$id" params={{ id }}>
                      {name}
                    </Link>
                    <small>{about}</small>
                  </>
                ),
              },
              { name: 'Acesso', of: (each) => sharingWords(each, areaName) },
              {
                name: 'Alterado',
                className: 'number wide-only',
                of: ({ changedAt }) => shortInstant(changedAt),
              },
            ]}
          />
        )}
      </QueryResult>
      {isCreating && (
        <SaveDialog
          title="Novo painel"
          heading={emptyHeading}
          save={create}
          close={() => setCreating(false)}
        />
      )}
    </Page>
  );
};
