import { Button } from '@mantine/core';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import type { Dashboard } from '../../../../src/client/openapi.ts';
import { useAction, useChange } from '../../parts/action.ts';
import { CopyText } from '../../parts/buttons.tsx';
import { Confirm } from '../../parts/confirm.tsx';
import { saveFile } from '../../parts/save-file.ts';
import { useDesk } from '../../session/session.tsx';
import { problemWords } from '../../words/problems.ts';
import { linkTo, type Parameter, valuesOf } from '../lake/parameters.ts';
import { type EditedHeading, SaveDialog } from '../lake/sharing.tsx';
import { DownloadDialog, ScheduleDialog } from '../reports/query-dialogs.tsx';

type Props = {
  dashboard: Dashboard;
  filters: readonly Parameter[];
  save: (heading: EditedHeading) => Promise<void>;
  isEditing: boolean;
  setEditing: (isEditing: boolean) => void;
};

/** A dashboard's buttons: to use it or, while its owner edits it, to share and delete it. */
export const DashboardActions = ({ dashboard, filters, save, isEditing, setEditing }: Props) => {
  const { id, name, isOwn } = dashboard;
  const { call } = useDesk();
  const navigate = useNavigate();
  const [open, setOpen] = useState<'download' | 'schedule' | 'share' | 'delete'>();
  const close = (): void => setOpen(undefined);

  const exportFile = useAction(async () => {
    const { yaml } = await call('GET /v1/dashboards/{id}/file', { path: { id } });
    saveFile(new Blob([yaml], { type: 'application/yaml' }), `${id}.yaml`);
  });
  const remove = useChange(async () => {
    await call('DELETE /v1/dashboards/{id}', { path: { id } });
    await navigate({ to: '/paineis' });
  });

  const report = { name, query: { dashboardId: id, values: valuesOf(filters) }, close };
  const button = (label: string, onClick: () => void, variant = 'default') => (
    <Button variant={variant} onClick={onClick}>
      {label}
    </Button>
  );
  return (
    <>
      {exportFile.problem && <span className="error">{problemWords(exportFile.problem).title}</span>}
      {isEditing
        ? button('Excluir', () => setOpen('delete'), 'subtle')
        : button('Definição em YAML', exportFile.run, 'subtle')}
      {isEditing ? (
        button('Nome e acesso', () => setOpen('share'))
      ) : (
        <>
          <CopyText variant="subtle" text={linkTo(`/paineis/${id}`, filters)} done="Link copiado">
            Copiar link
          </CopyText>
          {button('Baixar', () => setOpen('download'))}
          {button('Agendar', () => setOpen('schedule'))}
        </>
      )}
      {isOwn &&
        button(
          isEditing ? 'Concluir' : 'Editar',
          () => setEditing(!isEditing),
          isEditing ? 'filled' : 'default',
        )}

      {open === 'download' && <DownloadDialog {...report} />}
      {open === 'schedule' && <ScheduleDialog {...report} />}
      {open === 'share' && <SaveDialog title="Nome e acesso" heading={dashboard} save={save} close={close} />}
      {open === 'delete' && (
        <Confirm
          title={`Excluir ${name}?`}
          action="Excluir"
          {...remove}
          onConfirm={remove.run}
          onClose={close}
        >
          <p>Seu link e seus agendamentos deixam de funcionar. As consultas continuam salvas.</p>
        </Confirm>
      )}
    </>
  );
};
