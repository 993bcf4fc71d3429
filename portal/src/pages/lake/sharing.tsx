import { type ReactNode, useState } from 'react';
import type { SavedQuery, SavedSummary } from '../../../../src/client/openapi.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreas } from '../../parts/areas.ts';
import { AreaField, fieldsOf, SelectField, TextField } from '../../parts/field.tsx';
import { FormDialog } from '../../parts/form-dialog.tsx';
import { useAreaNames } from '../../parts/names.ts';
import { Notice } from '../../parts/notice.tsx';
import { useDesk } from '../../session/session.tsx';

/** What a saved query and a dashboard both have. */
export type Heading = Pick<SavedSummary, 'name' | 'about' | 'sharedWith'>;

/** A heading with the version that its dialog showed, if it is already saved. */
export type EditedHeading = Heading & { basedOn?: string };

export const emptyHeading: Heading = { name: '', about: '', sharedWith: null };

type AreaName = (areaId: string) => string;

const readerWords = (area: string, nameOf: AreaName): string =>
  area === '*' ? 'Todas as áreas veem' : `A área ${nameOf(area)} vê`;

/** Says whose a query or a dashboard is, and who may open it, directly or through a dashboard. */
export const sharingWords = (
  { isOwn, owner, sharedWith, dashboards = [] }: SavedSummary & Partial<Pick<SavedQuery, 'dashboards'>>,
  areaName: AreaName,
): string => {
  if (!isOwn) return `De ${owner}`;

  const readers = [
    sharedWith && readerWords(sharedWith, areaName),
    ...dashboards.map(
      (each) => each.sharedWith && `${readerWords(each.sharedWith, areaName)} pelo painel ${each.name}`,
    ),
  ];
  return readers.filter(Boolean).join(' · ') || 'Só você vê';
};

/** Warns, before a query is replaced, of the dashboards and schedules that change with it. */
export const QueryUses = ({ query: { id, dashboards } }: { query: SavedQuery }) => {
  const { data } = useApiQuery('GET /v1/reports/schedules');
  const areaName = useAreaNames();
  const isScheduled = data?.items.some(
    ({ queryId, dashboardId }) => queryId === id || dashboards.some((each) => each.id === dashboardId),
  );
  if (dashboards.length === 0 && !isScheduled) return null;

  return (
    <Notice tone="warn" title="Esta consulta está em uso">
      {dashboards.map((each) => (
        <p key={each.id}>
          O painel {each.name} muda junto.
          {each.sharedWith &&
            ` ${readerWords(each.sharedWith, areaName)} o SQL e os valores salvos por meio dele.`}
        </p>
      ))}
      {isScheduled && <p>Os próximos arquivos agendados usam a nova versão.</p>}
      <p>A versão anterior não fica guardada. Para mantê-la, use Salvar cópia.</p>
    </Notice>
  );
};

/** The option to type an area's id. No id can have this character. */
const otherArea = '?';

/** The areas that the user may share with. Somebody of every area may also name one that the portal does not know. */
const useSharingOptions = (current: string | null) => {
  const { areas: own = [] } = useDesk().person;
  const { choices } = useAreas();
  const ids = [
    ...own,
    ...(own.includes('*') ? choices.map(({ value }) => value) : []),
    ...(current ? [current] : []),
  ];

  const known = [...new Set(ids)].map((value) => ({
    value,
    name:
      value === '*' ? 'Todas as áreas' : (choices.find((choice) => choice.value === value)?.name ?? value),
  }));
  return own.includes('*') ? [...known, { value: otherArea, name: 'Outra área' }] : known;
};

/** Asks for the name, description and sharing of a query or a dashboard. */
export const SaveDialog = ({
  title,
  heading,
  save,
  close,
  children,
}: {
  title: string;
  heading: Heading & { version?: string };
  save: (heading: EditedHeading) => Promise<void>;
  close: () => void;
  children?: ReactNode;
}) => {
  const stored = {
    name: heading.name,
    about: heading.about,
    sharedWith: heading.sharedWith ?? '',
    ...(heading.version && { basedOn: heading.version }),
  };
  const [state, setState] = useState(stored);
  const field = fieldsOf(state, (part) => setState({ ...state, ...part }));
  const [areaId, setAreaId] = useState('');
  const isOther = state.sharedWith === otherArea;
  const options = useSharingOptions(heading.sharedWith);
  const send = useAction(async () => {
    await save({ ...state, sharedWith: isOther ? areaId.trim() : state.sharedWith || null });
    close();
  });
  if (send.problem?.reason === 'outdated_version' && state.basedOn !== stored.basedOn) setState(stored);

  return (
    <FormDialog title={title} action="Salvar" send={send} close={close}>
      <TextField label="Nome" {...field('name')} required maxLength={120} />
      <AreaField label="Descrição" {...field('about')} required={false} maxLength={1_000} />
      <SelectField
        label="Compartilhar com"
        {...field('sharedWith')}
        pointer={undefined}
        options={options}
        empty="Ninguém"
        hint="Cada pessoa vê o SQL, mas só os dados a que ela mesma tem direito"
      />
      {isOther && (
        <TextField
          label="Código da área"
          pointer="/sharedWith"
          value={areaId}
          onChange={setAreaId}
          hint="Aparece em Áreas e tabelas"
          maxLength={64}
        />
      )}
      {children}
    </FormDialog>
  );
};
