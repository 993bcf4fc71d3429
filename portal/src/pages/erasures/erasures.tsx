import { Button, TextInput, UnstyledButton } from '@mantine/core';
import { getRouteApi, Link } from '@tanstack/react-router';
import { useState } from 'react';
import { shortInstant } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Form } from '../../parts/form.tsx';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { AccessAnswer } from './access-answer.tsx';
import { Holds } from './holds.tsx';
import { RequestPanel } from './request-panel.tsx';
import { causesOf, everyHalfMinute, requestStates } from './requests.ts';
import './erasures.css';

const route = getRouteApi('/eliminacoes');

const tabs = [
  [undefined, 'Pedidos'],
  ['guardas', 'Guardas legais'],
  ['acesso', 'Responder a um titular'],
] as const;

/** The data protection officer's page: the erasure requests, the legal holds, and the answer to an access request. */
export const ErasuresPage = () => {
  const { aba, busca, item } = route.useSearch();
  const navigate = route.useNavigate();
  const [tab] = tabs.find(([name]) => name === aba) ?? [];
  const choose = (id?: string): void =>
    void navigate({ search: { busca, item: id }, replace: true, resetScroll: false });

  return (
    <Page
      title="Eliminações"
      panel={item && !tab && <RequestPanel key={item} id={item} close={() => choose()} />}
    >
      <nav className="tabs" aria-label="Partes">
        {tabs.map(([name, label]) => (
          <Link
            key={label}
            to="/eliminacoes"
            search={{ aba: name }}
            activeOptions={{ exact: true }}
            aria-current={name === tab ? 'page' : undefined}
          >
            {label}
          </Link>
        ))}
      </nav>
      {tab === undefined && <Requests key={busca} choose={choose} />}
      {tab === 'guardas' && <Holds />}
      {tab === 'acesso' && <AccessAnswer />}
    </Page>
  );
};

const Requests = ({ choose }: { choose: (id: string) => void }) => {
  const { busca, item } = route.useSearch();
  const navigate = route.useNavigate();
  const [text, setText] = useState(busca ?? '');
  const list = useApiQuery('GET /v1/privacy/erasures', {
    query: busca ? { reference: busca } : undefined,
    again: everyHalfMinute,
  });

  return (
    <>
      <Form send={() => void navigate({ search: { busca: text.trim() }, replace: true })} className="actions">
        <TextInput
          aria-label="Número do pedido"
          placeholder="Número do pedido"
          maxLength={200}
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
            className="erasures stacked"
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
                of: (request) => (
                  <>
                    <UnstyledButton className="pick" onClick={() => choose(request.id)}>
                      {request.reference}
                    </UnstyledButton>
                    <small>{causesOf(request)}</small>
                  </>
                ),
              },
              {
                name: 'Situação',
                of: ({ state }) => (
                  <StateWord tone={requestStates[state].tone}>{requestStates[state].word}</StateWord>
                ),
              },
              {
                name: 'Eliminação',
                className: 'number soft wide-only',
                of: ({ erasedAt }) => shortInstant(erasedAt),
              },
            ]}
          />
        )}
      </QueryResult>
      {list.data?.hasMore && <p className="faint">Há mais pedidos. Procure pelo número.</p>}
    </>
  );
};
