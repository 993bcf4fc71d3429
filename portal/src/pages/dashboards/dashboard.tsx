import { Button } from '@mantine/core';
import { getRouteApi, Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { Dashboard } from '../../../../src/client/openapi.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { refuse } from '../../parts/checks.ts';
import { Form } from '../../parts/form.tsx';
import { FormErrors } from '../../parts/form-errors.tsx';
import { useAreaNames } from '../../parts/names.ts';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { useDesk } from '../../session/session.tsx';
import { zoneWords } from '../lake/cells.ts';
import { useLinkedValues } from '../lake/linked-values.ts';
import { ParameterFields } from '../lake/parameter-fields.tsx';
import { valueMistakes, withTyped } from '../lake/parameters.ts';
import { sharingWords } from '../lake/sharing.tsx';
import { DashboardActions } from './dashboard-actions.tsx';
import { AddPanel, PanelTools, useDashboardEditor } from './editing.tsx';
import { DashboardPanel } from './panel.tsx';
import './dashboards.css';

const route = getRouteApi('/paineis/$id');

const above = (
  <Link to="/paineis" activeOptions={{ exact: true }}>
    Painéis
  </Link>
);

/** A dashboard. Each of its queries runs with the rights of whoever opens it. */
export const DashboardPage = () => {
  const { id } = route.useParams();
  const found = useApiQuery('GET /v1/dashboards/{id}', { path: { id } });
  const isGone = found.error?.status === 404;
  if (found.data && !isGone) return <OpenDashboard key={id} dashboard={found.data} />;

  return (
    <Page title="Painel" above={above}>
      {isGone ? (
        <p>Este painel foi excluído, ou não foi compartilhado com uma área sua. Peça a quem enviou o link.</p>
      ) : (
        <QueryResult to={found} waiting="Carregando o painel">
          {() => null}
        </QueryResult>
      )}
    </Page>
  );
};

const OpenDashboard = ({ dashboard }: { dashboard: Dashboard }) => {
  const { name, about, panels, queries, isOwn } = dashboard;
  const { typed, setTyped, applied, apply } = useLinkedValues();
  const [isEditing, setEditing] = useState(isOwn && panels.length === 0);
  const editor = useDashboardEditor(dashboard);
  const { areas = [] } = useDesk().person;
  const areaName = useAreaNames();

  const filter = useAction(async () => {
    refuse(valueMistakes(withTyped(dashboard.filters, typed)));
    await apply();
  });

  const filters = withTyped(dashboard.filters, applied);
  const zones = [...new Set(queries.map(({ timeZone }) => zoneWords(timeZone)))].join(' e ');
  const reach =
    areas.length > 0 &&
    !areas.includes('*') &&
    `Nas tabelas divididas por área, só os dados de ${areas.map(areaName).join(', ')}`;
  const actions = (
    <DashboardActions
      dashboard={dashboard}
      filters={filters}
      save={editor.save}
      isEditing={isEditing}
      setEditing={setEditing}
    />
  );

  return (
    <Page
      title={name}
      above={above}
      about={[about, sharingWords(dashboard, areaName), zones && `Datas no ${zones}`, reach]
        .filter(Boolean)
        .join(' · ')}
      actions={actions}
    >
      {filters.length > 0 && (
        <Form send={filter.run} problem={filter.problem} className="selectors" aria-label="Filtros">
          <ParameterFields parameters={dashboard.filters} typed={typed} onChange={setTyped} />
          <Button type="submit" variant="default">
            Filtrar
          </Button>
        </Form>
      )}
      <FormErrors problem={editor.setPanels.problem} />
      {isEditing && <AddPanel editor={editor} />}
      {panels.length === 0 && !isEditing && <p className="soft">Este painel ainda não tem quadros.</p>}
      <div className="panels">
        {editor.keyed.map(({ key, panel }, at) => {
          const query = queries.find(({ id }) => id === panel.query);
          const tools = isEditing && (
            <PanelTools editor={editor} at={at} name={query?.name ?? 'quadro indisponível'} />
          );
          return <DashboardPanel key={key} show={panel.show} query={query} filters={filters} tools={tools} />;
        })}
      </div>
    </Page>
  );
};
