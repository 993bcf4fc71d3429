import { Button, Textarea, TextInput, UnstyledButton } from '@mantine/core';
import { getRouteApi } from '@tanstack/react-router';
import { useState } from 'react';
import type { Suppression } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { shortInstant } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Form } from '../../parts/form.tsx';
import { Page, Panel } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import './erasures.css';

const route = getRouteApi('/eliminacoes');

type Outcome = Suppression['returns'][number]['outcome'];

const outcomeWords: Record<Outcome, (records: number) => string> = {
  left_out: (records) => quantity(records, 'registro barrado', 'registros barrados'),
  anonymised: (records) => quantity(records, 'registro anonimizado', 'registros anonimizados'),
  stored: (records) => quantity(records, 'registro novo, gravado', 'registros novos, gravados'),
  unchecked: () => 'Sem conferência',
};

/** Whether something arrived with this outcome, and no later erasure removed it. */
const stillHas = ({ returns }: Suppression, wanted: Outcome): boolean =>
  returns.some(({ outcome, erasedAt }) => outcome === wanted && !erasedAt);

const stateOf = (request: Suppression) => {
  const { endedAt, returns } = request;

  if (endedAt) return <span className="soft">Reenvios aceitos</span>;
  if (stillHas(request, 'stored')) return <StateWord tone="warn">Chegaram dados novos</StateWord>;
  if (stillHas(request, 'unchecked')) return <StateWord tone="warn">Houve carga sem conferência</StateWord>;
  if (returns.some(({ erasedAt }) => erasedAt)) return <StateWord tone="good">Eliminado de novo</StateWord>;
  return <StateWord tone="good">{returns.length > 0 ? 'Reenvios barrados' : 'Nada voltou'}</StateWord>;
};

/** Shows the data protection officer what has arrived since each erasure. */
export const ErasuresPage = () => {
  const { busca, item } = route.useSearch();
  const navigate = route.useNavigate();
  const [text, setText] = useState(busca ?? '');
  const list = useApiQuery('GET /v1/privacy/suppressions', { query: { reference: busca } });

  const chosen = list.data?.items.find(({ id }) => id === item);
  const choose = (id?: string): void =>
    void navigate({ search: { busca, item: id }, replace: true, resetScroll: false });

  return (
    <Page
      title="Eliminações"
      panel={chosen && <RequestPanel key={chosen.id} request={chosen} close={() => choose()} />}
    >
      <Form send={() => void navigate({ search: { busca: text.trim() }, replace: true })} className="actions">
        <TextInput
          aria-label="Número do pedido"
          placeholder="Número do pedido"
          value={text}
          onChange={({ currentTarget }) => setText(currentTarget.value)}
        />
        <Button type="submit" variant="default">
          Procurar
        </Button>
      </Form>
      <QueryResult to={list} waiting="Carregando os pedidos">
        {({ items }) => (
          <Table
            items={items}
            keyOf={({ id }) => id}
            isChosen={({ id }) => id === item}
            empty={
              busca
                ? `Nenhum pedido tem o número “${busca}”.`
                : 'Ninguém teve os dados eliminados. Para atender a um titular, peça à operação que rode “lastro erase” com o CPF e o número do pedido. O pedido aparece aqui em seguida.'
            }
            columns={[
              {
                name: 'Pedido',
                of: ({ id, reference }) => (
                  <UnstyledButton className="pick" onClick={() => choose(id)}>
                    {reference}
                  </UnstyledButton>
                ),
              },
              { name: 'Desde a eliminação', of: stateOf },
              {
                name: 'Eliminação',
                className: 'number soft',
                of: ({ startedAt, lastRunAt }) => shortInstant(lastRunAt ?? startedAt),
              },
            ]}
          />
        )}
      </QueryResult>
      {list.data?.hasMore && <p className="faint">Há mais pedidos. Procure pelo número.</p>}
    </Page>
  );
};

const RequestPanel = ({ request, close }: { request: Suppression; close: () => void }) => {
  const { may } = useDesk();
  const { id, reference, returns, endedAt, endedBy, blockedAt } = request;

  return (
    <Panel label="Pedido de eliminação" title={reference} close={close}>
      <Section title="O que chegou depois">
        <div className="erasure-part">
          {returns.length === 0 && <p className="soft">Nenhum registro desta pessoa.</p>}
          {returns.map(({ place, outcome, records, lastAt, erasedAt }) => (
            <p key={`${place} ${outcome}`}>
              <strong>{place === 'mandates' ? 'Mandatos' : place}</strong>
              <br />
              {outcomeWords[outcome](records)} <span className="soft">· último: {shortInstant(lastAt)}</span>
              {erasedAt && (
                <>
                  <br />
                  Eliminado de novo <span className="soft">· {shortInstant(erasedAt)}</span>
                </>
              )}
            </p>
          ))}
          {!endedAt && (stillHas(request, 'stored') || stillHas(request, 'unchecked')) && (
            <p className="soft">
              Se a pessoa não tem um novo vínculo, peça à operação que repita a eliminação.
            </p>
          )}
        </div>
      </Section>
      {blockedAt && (
        <p>
          Registros novos também são barrados ({shortInstant(blockedAt)}). Se a pessoa voltar a ser cliente,
          peça à operação que os libere.
        </p>
      )}
      {endedAt && (
        <p role="status">
          Reenvios liberados por {endedBy} ({shortInstant(endedAt)}).
        </p>
      )}
      {!endedAt && may('privacy:write') && <Ending id={id} />}
    </Panel>
  );
};

const Ending = ({ id }: { id: string }) => {
  const { call } = useDesk();
  const [reason, setReason] = useState('');
  const end = useChange(async () => {
    await call('POST /v1/privacy/suppressions/{id}/end', { path: { id }, body: { reason } });
  });

  return (
    <Section title="A eliminação foi um engano?">
      <div className="erasure-part">
        <p className="soft">
          Hoje as cargas descartam os registros eliminados que a origem reenvia. Se a pessoa errada foi
          eliminada, você pode voltar a aceitá-los, e isso não pode ser desfeito. Para quem voltou a ser
          cliente não é preciso: os registros novos já são gravados.
        </p>
        <Textarea
          label="Motivo"
          maxLength={1_000}
          value={reason}
          onChange={({ currentTarget }) => setReason(currentTarget.value)}
        />
        {end.problem && <ProblemNotice problem={end.problem} />}
        <div className="actions">
          <Button
            variant="default"
            disabled={reason.trim() === ''}
            loading={end.busy}
            onClick={() => void end.run()}
          >
            Voltar a aceitar os registros
          </Button>
        </div>
      </div>
    </Section>
  );
};
