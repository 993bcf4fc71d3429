import { Button } from '@mantine/core';
import { useNavigate } from '@tanstack/react-router';
import { useEffect, useRef, useState } from 'react';
import type { Report, ReportKind } from '../../../../src/client/openapi.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreas } from '../../parts/areas.ts';
import { blank, refuse } from '../../parts/checks.ts';
import {
  AreaField,
  fieldsOf,
  SegmentField,
  SelectField,
  SwitchField,
  TextField,
  Violations,
} from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { FormErrors } from '../../parts/form-errors.tsx';
import { useCompany } from '../../parts/names.ts';
import { Panel } from '../../parts/page.tsx';
import { useScratch } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { kindTitle, ownOrdersPurpose, reportFormat } from '../../words/reports.ts';
import { archivedStatus, parameterName } from '../../words/words.ts';
import { useIsClient } from '../companies/links.tsx';
import { filterMistakes } from '../orders/order-query.ts';
import type { Repeat } from './repeat-fields.tsx';
import { RepeatFields, repeatFor, untilOf } from './repeat-fields.tsx';
import {
  type Covered,
  coveredOptions,
  hasField,
  inScheduleForm,
  isRepeatable,
  listFilterWords,
  listParameters,
  listParametersOf,
  periodMistakes,
  type ReportSearch,
  type ReportState,
  reportBody,
  reportStateOf,
  scheduleBody,
  stateOfReport,
} from './report-form.ts';

const periods = [
  { value: 'month', name: '30 dias' },
  { value: 'year', name: 'Este ano' },
  { value: 'all', name: 'Tudo' },
  { value: 'dates', name: 'Datas' },
];

const formats = Object.entries(reportFormat).map(([value, name]) => ({ value, name }));
const clientFormats = formats.filter(({ value }) => value !== 'parquet' && value !== 'ndjson');
const statuses = Object.entries({
  em_assinatura: 'Em assinatura',
  pendente: 'Em análise',
  ...archivedStatus,
  concluida: 'Assinada ou concluída',
}).map(([value, name]) => ({ value, name }));

/** The side panel with the form that requests a report of one kind. */
export const ReportRequest = ({
  kindName,
  parameters,
  earlier,
  close,
}: {
  kindName: string;
  parameters: ReportSearch;
  /** The report that is being asked for again. */
  earlier: Report | undefined;
  close: () => void;
}) => {
  const { call, may, person } = useDesk();
  const isClient = useIsClient();
  const navigate = useNavigate();
  const kinds = useApiQuery('GET /v1/reports/kinds');
  const kind = kinds.data?.items.find(({ name }) => name === kindName);
  const { state, setState, forget } = useScratch(
    `relatorio ${kindName} ${earlier?.reportId ?? JSON.stringify(parameters)}`,
    () =>
      earlier
        ? stateOfReport(earlier)
        : { ...reportStateOf(kindName, parameters), ...(isClient && { purpose: ownOrdersPurpose }) },
  );
  const change = (part: Partial<ReportState>): void => setState({ ...state, ...part });
  const field = fieldsOf(state, change);
  const asked = reportBody(state, kind);
  const ofList = earlier ? listParametersOf(earlier) : listParameters(parameters, person.id);
  const body = { ...asked, parameters: { ...asked.parameters, ...ofList } };
  const [repeat, setRepeat] = useState(() => repeatFor(''));
  const [covered, setCovered] = useState<Covered>('previous');
  const mayRepeat = isRepeatable(kind, body);
  const every = mayRepeat && repeat.every;
  const send = useChange(async () => {
    if (every) {
      refuse(blank('/until', repeat.until));
      await call('POST /v1/reports/schedules', {
        body: { every, hour: repeat.hour, until: untilOf(repeat), ...scheduleBody(every, covered, body) },
      }).catch(inScheduleForm);
    } else {
      refuse(periodMistakes(state), filterMistakes({ minimo: parameters.minimo, maximo: parameters.maximo }));
      await call('POST /v1/reports', { body });
    }

    forget();
    await navigate({ to: '/relatorios', search: {} });
  });
  const changeRepeat = (next: Repeat): void => {
    setRepeat(next);
    if (next.every !== repeat.every) {
      setCovered('previous');
    }
  };
  const hasEarlierFilters = earlier && Object.keys(ofList ?? {}).length > 0;
  const filters = hasEarlierFilters ? ['os do pedido anterior'] : listFilterWords(parameters);
  const form = useRef<HTMLFormElement>(null);
  // Focus the first field when the panel opens.
  useEffect(() => {
    if (kind) form.current?.querySelector<HTMLElement>('input, select')?.focus();
  }, [kind]);
  return (
    <Violations value={send.problem?.violations ?? []}>
      <Form ref={form} send={send.run} className="panel-form">
        <Panel
          label="Pedir relatório"
          title={kindTitle(kindName, !may('orders:read'))}
          close={close}
          foot={
            <div className="create">
              <Button type="submit" loading={send.busy} disabled={!kind}>
                {every ? 'Agendar relatório' : 'Pedir relatório'}
              </Button>
              <p className="faint">
                {ofList?.source
                  ? 'As ordens da lista, em todas as suas páginas.'
                  : 'Com as ordens de hoje e as arquivadas.'}
              </p>
            </div>
          }
        >
          <FormErrors problem={send.problem} />
          {filters.length > 0 && <p className="soft">Filtros da lista: {filters.join(' · ')}</p>}
          {kind && <Parameters state={state} kind={kind} change={change} />}
          {every ? (
            <SelectField
              label="Cada relatório cobre"
              pointer="/days"
              options={coveredOptions(every)}
              value={covered}
              onChange={(value) => setCovered(value as Covered)}
            />
          ) : (
            <SegmentField label="Período" {...field('period')} options={periods} />
          )}
          {!every && state.period === 'dates' && (
            <div className="columns">
              <TextField label="De" {...field('from')} type="date" />
              <TextField label="Até" {...field('to')} type="date" />
            </div>
          )}
          <SelectField label="Formato" {...field('format')} options={isClient ? clientFormats : formats} />
          {mayRepeat && <RepeatFields repeat={repeat} onChange={changeRepeat} once="Só agora" />}
          {!isClient && (
            <AreaField
              label="Para que os dados são necessários"
              {...field('purpose')}
              required
              maxLength={500}
              onChange={(purpose) => change({ purpose: purpose.replaceAll(/\s*\n\s*/g, ' ') })}
            />
          )}
          <details className="fold plain">
            <summary>Mais opções</summary>
            <div className="options">
              <SelectField
                label="Situação das ordens"
                {...field('status')}
                options={statuses}
                empty="Todas"
              />
              <TextField
                label="Avisar por e-mail"
                {...field('email')}
                pointer="/notify/email"
                type="email"
                hint="Recebe um endereço desta página, nunca os dados"
                required={false}
              />
              {state.format === 'csv' && (
                <SwitchField
                  label="Pronto para abrir no Excel"
                  checked={state.forExcel}
                  onChange={(forExcel) => change({ forExcel })}
                />
              )}
              {kind?.columns.some(({ type }) => type === 'json') && (
                <SwitchField
                  label="Abrir os campos compostos em colunas"
                  checked={state.flat}
                  onChange={(flat) => change({ flat })}
                />
              )}
              {may('reports:unmasked') && (
                <SwitchField
                  label="Sem máscara em CPF, e-mail e telefone"
                  hint="Fica registrado na trilha de auditoria"
                  checked={state.unmasked}
                  onChange={(unmasked) => change({ unmasked })}
                />
              )}
            </div>
          </details>
        </Panel>
      </Form>
    </Violations>
  );
};

/** The fields for the report kind's parameters. */
const Parameters = ({
  state,
  kind,
  change,
}: {
  state: ReportState;
  kind: ReportKind;
  change: (part: Partial<ReportState>) => void;
}) => {
  const areas = useAreas();
  const { clientId, requesterId, participantId } = state.parameters;
  const company = useCompany(clientId ?? requesterId ?? participantId ?? '');

  // The user's only area is chosen for them.
  const onlyArea = areas.choices.length === 1 && !areas.all ? areas.choices[0]?.value : undefined;
  const lacksArea =
    state.parameters.areaId === undefined && kind.parameters.some(({ name }) => name === 'areaId');
  useEffect(() => {
    if (onlyArea && lacksArea) change({ parameters: { ...state.parameters, areaId: onlyArea } });
  });

  return kind.parameters.map(({ name, required }) => {
    if (!hasField(name)) return null;
    const field = {
      label: parameterName[name],
      pointer: `/parameters/${name}`,
      required,
      value: state.parameters[name] ?? '',
      onChange: (value: string) => change({ parameters: { ...state.parameters, [name]: value } }),
    };
    return name === 'areaId' && (areas.isLoading || areas.choices.length > 0) ? (
      <SelectField
        key={name}
        {...field}
        options={areas.choices}
        empty={areas.isLoading ? 'Carregando áreas' : required ? 'Escolha' : 'Todas'}
      />
    ) : (
      <TextField
        key={name}
        {...field}
        maxLength={200}
        found={/^(client|requester|participant)Id$/.test(name) ? company?.name : null}
      />
    );
  });
};
