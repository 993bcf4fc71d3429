import { Button } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import type { QueryReference, SavedQuery } from '../../../../src/client/openapi.ts';
import { useChange } from '../../parts/action.ts';
import { CopyText } from '../../parts/buttons.tsx';
import { Confirm } from '../../parts/confirm.tsx';
import { useDesk } from '../../session/session.tsx';
import { DownloadDialog, ScheduleDialog } from '../reports/query-dialogs.tsx';
import { linkTo, valuesOf } from './parameters.ts';
import { SaveQueryDialog } from './save-query.tsx';
import { type EditedHeading, emptyHeading, SaveDialog } from './sharing.tsx';

export type EditedQuery = Pick<SavedQuery, 'sql' | 'parameters' | 'chart' | 'timeZone'>;

type Props = {
  query: EditedQuery;
  /** The query whose result is on the screen, if there is one. */
  shown: EditedQuery | undefined;
  saved: SavedQuery | undefined;
  /** Whether the saved query has changed since the user began to edit it. */
  isOutdated: boolean;
  discardChanges: () => void;
};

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

  const save = async (
    heading: EditedHeading,
    isCopy: boolean,
    parameters = query.parameters,
  ): Promise<void> => {
    const body = { ...query, ...heading, parameters };
    const { id } = await (saved && !isCopy
      ? call('PUT /v1/queries/{id}', { path: { id: saved.id }, body })
      : call('POST /v1/queries', { body }));
    await queries.invalidateQueries();
    discardChanges();
    await navigate({ to: '/lake', search: { consulta: id }, hash: id === saved?.id || undefined });
  };
  const remove = useChange(async () => {
    await call('DELETE /v1/queries/{id}', { path: { id: saved?.id ?? '' } });
    await navigate({ to: '/lake', search: {} });
  });
  return { save, remove };
};

/** What can be done with the query in the editor: download, save, link, schedule and delete. */
export const QueryActions = (props: Props) => {
  const { query, shown = query, saved, isOutdated, discardChanges } = props;
  const { sql, parameters } = query;
  const { save, remove } = useStoredQuery(props);
  const [open, setOpen] = useState<'download' | 'save' | 'copy' | 'schedule' | 'delete'>();
  const close = (): void => setOpen(undefined);

  const unchanged = saved && isAsSaved(query, saved) ? saved : undefined;
  const name = saved?.name ?? 'Consulta';
  const referenceTo = (wanted: EditedQuery): QueryReference =>
    saved && isAsSaved(wanted, saved)
      ? { queryId: saved.id, values: valuesOf(wanted.parameters) }
      : { name, sql: wanted.sql, parameters: wanted.parameters, timeZone: wanted.timeZone };
  const isRun = JSON.stringify(referenceTo(shown)) === JSON.stringify(referenceTo(query));
  const opener = (dialog: typeof open, label: string, variant = 'default') => (
    <Button variant={variant} disabled={sql.trim() === ''} onClick={() => setOpen(dialog)}>
      {label}
    </Button>
  );

  return (
    <>
      {opener('download', 'Baixar')}
      {(!saved || saved.isOwn) && !isOutdated && opener('save', 'Salvar')}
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

      {open === 'download' && (
        <DownloadDialog name={name} query={referenceTo(shown)} close={close}>
          {!isRun && (
            <p>
              O arquivo traz o resultado que está na tela. Para baixar o que você mudou depois, use antes
              Executar.
            </p>
          )}
        </DownloadDialog>
      )}
      {open === 'schedule' && <ScheduleDialog name={name} query={referenceTo(query)} close={close} />}
      {open === 'save' && !isOutdated && (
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
