import { Button } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import type { SavedQuery } from '../../../../src/client/openapi.ts';
import { useChange } from '../../parts/action.ts';
import { CopyText } from '../../parts/buttons.tsx';
import { Confirm } from '../../parts/confirm.tsx';
import { useDesk } from '../../session/session.tsx';
import { DownloadDialog, ScheduleDialog } from '../reports/query-dialogs.tsx';
import { linkTo, valuesOf } from './parameters.ts';
import { SaveQueryDialog } from './save-query.tsx';
import { emptyHeading, type Heading, SaveDialog } from './sharing.tsx';

export type EditedQuery = Pick<SavedQuery, 'sql' | 'parameters' | 'chart' | 'timeZone'>;

type Props = { query: EditedQuery; saved: SavedQuery | undefined; discardChanges: () => void };

/** Whether the editor has the saved query, apart from its parameters' values and its chart. */
const isAsSaved = ({ sql, parameters }: EditedQuery, saved: SavedQuery): boolean =>
  sql === saved.sql &&
  parameters.every(({ name, type }) =>
    saved.parameters.some((each) => each.name === name && each.type === type),
  );

const useStoredQuery = ({ query, saved, discardChanges }: Props) => {
  const { call } = useDesk();
  const navigate = useNavigate();
  const queries = useQueryClient();

  const save = async (heading: Heading, isCopy: boolean, parameters = query.parameters): Promise<void> => {
    const body = { ...query, ...heading, parameters };
    const { id } = await (saved && !isCopy
      ? call('PUT /v1/queries/{id}', { path: { id: saved.id }, body })
      : call('POST /v1/queries', { body }));
    await queries.invalidateQueries();
    discardChanges();
    await navigate({ to: '/lake', search: { consulta: id } });
  };
  const remove = useChange(async () => {
    await call('DELETE /v1/queries/{id}', { path: { id: saved?.id ?? '' } });
    await navigate({ to: '/lake', search: {} });
  });
  return { save, remove };
};

/** What can be done with the query in the editor: download, save, link, schedule and delete. */
export const QueryActions = (props: Props) => {
  const { query, saved, discardChanges } = props;
  const { sql, parameters, timeZone } = query;
  const { save, remove } = useStoredQuery(props);
  const [open, setOpen] = useState<'download' | 'save' | 'copy' | 'schedule' | 'delete'>();
  const close = (): void => setOpen(undefined);

  const unchanged = saved && isAsSaved(query, saved) ? saved : undefined;
  const name = saved?.name ?? 'Consulta';
  const reference = unchanged
    ? { queryId: unchanged.id, values: valuesOf(parameters) }
    : { name, sql, parameters, timeZone };
  const opener = (dialog: typeof open, label: string, variant = 'default') => (
    <Button variant={variant} disabled={sql.trim() === ''} onClick={() => setOpen(dialog)}>
      {label}
    </Button>
  );

  return (
    <>
      {opener('download', 'Baixar')}
      {(!saved || saved.isOwn) && opener('save', 'Salvar')}
      {unchanged && opener('schedule', 'Agendar')}
      {unchanged && (
        <CopyText
          variant="subtle"
          text={linkTo(`/lake?consulta=${unchanged.id}`, parameters)}
          done="Link copiado"
        >
          Copiar link
        </CopyText>
      )}
      {saved && !unchanged && (
        <Button variant="subtle" onClick={discardChanges}>
          Desfazer alterações
        </Button>
      )}
      {saved && opener('copy', 'Salvar cópia', 'subtle')}
      {saved?.isOwn && opener('delete', 'Excluir', 'subtle')}

      {open === 'download' && <DownloadDialog name={name} query={reference} close={close} />}
      {open === 'schedule' && <ScheduleDialog name={name} query={reference} close={close} />}
      {open === 'save' && (
        <SaveQueryDialog
          saved={saved}
          parameters={parameters}
          save={(heading, defaults) => save(heading, false, defaults)}
          close={close}
        />
      )}
      {open === 'copy' && (
        <SaveDialog
          title="Salvar uma cópia"
          heading={{ ...emptyHeading, name: `Cópia de ${name}` }}
          save={(heading) => save(heading, true)}
          close={close}
        />
      )}
      {open === 'delete' && (
        <Confirm
          title={`Excluir ${name}?`}
          action="Excluir"
          {...remove}
          onConfirm={remove.run}
          onClose={close}
        >
          <p>Seu link, seus agendamentos e os quadros que a usam deixam de funcionar.</p>
        </Confirm>
      )}
    </>
  );
};
