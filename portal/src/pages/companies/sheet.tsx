import { Button, FileButton } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { Fragment, useState } from 'react';
import type { ApiProblem } from '../../api/problem.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { AreaField, SwitchField, Violations } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { FormErrors } from '../../parts/form-errors.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page, Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { useDesk } from '../../session/session.tsx';
import { companiesLink } from './links.tsx';
import { RecordDetails, RecordPreview } from './preview.tsx';
import { type Choices, choicesQuery, Questions, Remarks, type Sheet } from './sheet-remarks.tsx';

/** Reads a spreadsheet of representatives into a proposed change. */
export const SheetPage = () => {
  const { call } = useDesk();
  const navigate = useNavigate();
  const [chosen, choose] = useState<{ file: File; id: string }>();
  const [replaces, setReplaces] = useState(false);
  const [reason, setReason] = useState('');
  const [choices, setChoices] = useState<Choices>([]);
  const sheet = useQuery<Sheet, ApiProblem>({
    queryKey: ['sheet', chosen?.id, replaces, choices],
    queryFn: ({ signal }) =>
      call('POST /v1/mandates/sheets', {
        query: {
          name: chosen?.file.name ?? '',
          replace: replaces ? 'true' : 'false',
          ...choicesQuery(choices),
        },
        body: chosen?.file,
        signal,
      }),
    enabled: chosen !== undefined,
  });
  const { records = {}, basedOn } = sheet.data ?? {};
  const isRead = Boolean(records.companies?.length);
  const preview = useApiQuery('POST /v1/mandates/changes/preview', { body: { records }, when: isRead });
  const send = useChange(async () => {
    const { id } = await call('POST /v1/mandates/changes', { body: { records, basedOn, reason } });
    await navigate({ to: '/empresas/alteracoes/$changeId', params: { changeId: id } });
  });
  const panel = (
    <Violations value={send.problem?.violations ?? []}>
      <Form send={send.run} className="panel-form">
        <Panel
          label="Proposta"
          foot={
            <div className="create">
              <Button type="submit" loading={send.busy} disabled={!isRead || !preview.data?.records.length}>
                Enviar para aprovação
              </Button>
              <p className="faint">Só passa a valer quando outra pessoa aprovar.</p>
            </div>
          }
        >
          <FormErrors problem={send.problem} />
          <SwitchField
            label="Retirar quem não está na planilha"
            hint="Só nas empresas que ela lista"
            checked={replaces}
            onChange={setReplaces}
          />
          <AreaField
            label="Motivo"
            pointer="/reason"
            required
            maxLength={4_000}
            value={reason}
            onChange={setReason}
          />
        </Panel>
      </Form>
    </Violations>
  );
  return (
    <Page
      title="Importar representantes"
      above={companiesLink}
      about={chosen?.file.name}
      panel={panel}
      actions={
        <FileButton
          key={chosen?.id}
          accept=".xlsx,.xls,.csv,.tsv,.txt"
          onChange={(file) => {
            if (!file) return;
            choose({ file, id: crypto.randomUUID() });
            setChoices([]);
          }}
        >
          {(props) => (
            <Button variant="default" {...props}>
              Abrir planilha
            </Button>
          )}
        </FileButton>
      }
    >
      <p className="soft">
        Uma linha por pessoa e cargo, com as colunas CNPJ, CPF, Nome e Cargo. São opcionais: Empresa, E-mail,
        Telefone, Desde, Até, Alçada, Quotas e Ressalva. Uma célula vazia mantém datas, alçada, quotas e
        ressalva; para retirá-las, escreva “sem início”, “sem prazo”, “sem limite”, “sem quotas” ou “sem
        ressalva”. As regras não mudam.
      </p>
      <Questions open={sheet.data?.questions ?? []} choices={choices} onChange={setChoices} />
      <QueryResult to={sheet} waiting="Lendo a planilha">
        {(data) => <Remarks {...data} />}
      </QueryResult>
      {isRead && (
        <QueryResult to={preview} waiting="Comparando com o cadastro">
          {({ records: previews, names }) =>
            previews.length === 0 ? (
              <Notice tone="off" title="A planilha não muda nada no cadastro" />
            ) : (
              previews.map((one) => (
                <Fragment key={one.key}>
                  <RecordPreview preview={one} names={names} />
                  <RecordDetails preview={one} names={names} />
                </Fragment>
              ))
            )
          }
        </QueryResult>
      )}
    </Page>
  );
};
