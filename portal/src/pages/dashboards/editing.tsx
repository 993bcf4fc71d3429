import { ActionIcon, Button, NativeSelect } from '@mantine/core';
import IconArrowDown from '@tabler/icons-react/icons/IconArrowDown';
import IconArrowUp from '@tabler/icons-react/icons/IconArrowUp';
import { useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { Dashboard, SavedSummary } from '../../../../src/client/openapi.ts';
import { instantInWords } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { RemoveButton } from '../../parts/buttons.tsx';
import { Form } from '../../parts/form.tsx';
import { useDesk } from '../../session/session.tsx';
import type { EditedHeading } from '../lake/sharing.tsx';

type Panel = Dashboard['panels'][number];
type Editor = ReturnType<typeof useDashboardEditor>;

const shapes: readonly { value: Panel['show']; label: string }[] = [
  { value: 'chart', label: 'gráfico' },
  { value: 'figure', label: 'número' },
  { value: 'table', label: 'tabela' },
];

/** Saves each change of a dashboard at once, without running its queries again. */
export const useDashboardEditor = ({ id, name, about, sharedWith, panels, version }: Dashboard) => {
  const { call } = useDesk();
  const queries = useQueryClient();

  const save = async (change: Partial<EditedHeading & Pick<Dashboard, 'panels'>>): Promise<void> => {
    await call('PUT /v1/dashboards/{id}', {
      path: { id },
      body: { name, about, sharedWith, panels, basedOn: version, ...change },
    });
    await queries.invalidateQueries({ predicate: ({ queryKey }) => queryKey[0] !== 'POST /v1/sql' });
  };
  const setPanels = useAction((changed: Panel[]) => save({ panels: changed }));

  // A panel keeps its key when it moves, and so its button keeps the focus.
  const keyed = panels.map((panel, at) => ({
    panel,
    key: `${panel.query} ${panels.slice(0, at).filter(({ query }) => query === panel.query).length}`,
  }));
  return { panels, keyed, save, setPanels };
};

export const AddPanel = ({ editor: { panels, setPanels } }: { editor: Editor }) => {
  const { data } = useApiQuery('GET /v1/queries');
  const [chosen, setChosen] = useState<string>();
  const [show, setShow] = useState<Panel['show']>('chart');
  const query = chosen ?? data?.items[0]?.id;
  if (!data) return null;

  if (query === undefined)
    return (
      <p className="soft">
        Cada quadro mostra uma consulta salva. Salve a primeira em <Link to="/lake">Lake e SQL</Link>.
      </p>
    );
  return (
    <Form
      send={() => setPanels.run([...panels, { query, show }])}
      className="selectors add-panel"
      aria-label="Novo quadro"
    >
      <NativeSelect
        label="Consulta salva"
        data={queryOptions(data.items)}
        value={query}
        onChange={({ currentTarget }) => setChosen(currentTarget.value)}
      />
      <NativeSelect
        label="Mostrar como"
        data={shapes}
        value={show}
        onChange={({ currentTarget }) => setShow(currentTarget.value as Panel['show'])}
      />
      <Button type="submit" variant="default" loading={setPanels.busy}>
        Adicionar quadro
      </Button>
    </Form>
  );
};

/** Lists saved queries by name. If two queries share a name, their labels also show the owner and the save time. */
const queryOptions = (queries: readonly SavedSummary[]): { value: string; label: string }[] =>
  queries.map(({ id, name, owner, isOwn, changedAt }) => {
    const isAmbiguous = queries.some((other) => other.id !== id && other.name === name);
    return {
      value: id,
      label: isAmbiguous ? `${name} (${isOwn ? 'sua' : `de ${owner}`}, ${instantInWords(changedAt)})` : name,
    };
  });

/** The controls that change, move or remove the panel at a position. */
export const PanelTools = ({
  editor: { panels, setPanels },
  at,
  name,
}: {
  editor: Editor;
  at: number;
  name: string;
}) => {
  const panel = panels[at];
  if (!panel) return null;

  const others = panels.toSpliced(at, 1);
  const moveTo = (place: number): void => void setPanels.run(others.toSpliced(Math.max(0, place), 0, panel));
  return (
    <span className="actions">
      <NativeSelect
        size="xs"
        aria-label={`Mostrar ${name} como`}
        data={shapes}
        value={panel.show}
        onChange={({ currentTarget }) =>
          void setPanels.run(panels.with(at, { ...panel, show: currentTarget.value as Panel['show'] }))
        }
      />
      <ActionIcon aria-label={`Subir ${name}`} onClick={() => moveTo(at - 1)}>
        <IconArrowUp size={15} />
      </ActionIcon>
      <ActionIcon aria-label={`Descer ${name}`} onClick={() => moveTo(at + 1)}>
        <IconArrowDown size={15} />
      </ActionIcon>
      <RemoveButton what={name} onClick={() => void setPanels.run(others)} />
    </span>
  );
};
