import { Button } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { getRouteApi } from '@tanstack/react-router';
import { useState } from 'react';
import type { ClientOrderPage } from '../../../../src/client/openapi.ts';
import { money, quantity } from '../../../../src/shared/wording/formats.ts';
import { skippedItemsWords } from '../../../../src/shared/wording/skipped-items.ts';
import type { ApiProblem } from '../../api/problem.ts';
import { count, document, startOfDay } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { badPeriod, refuse } from '../../parts/checks.ts';
import { SelectField, TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { StateWord } from '../../parts/state.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { redirect } from '../../session/person.ts';
import { useDesk } from '../../session/session.tsx';
import { archiveAge } from '../../words/archive-age.ts';
import { ownOrdersPurpose, reportFormat } from '../../words/reports.ts';
import styles from './client-orders.module.css';
import { ClientOrderTable } from './order-table.tsx';

const route = getRouteApi('/minhas-ordens');

const pageSize = 25;

type Filter = { clientId: string | undefined; from: string | undefined; to: string | undefined };

const useClientOrders = (filter: Filter & { contract: string | undefined }) => {
  const { call } = useDesk();

  return useInfiniteQuery<ClientOrderPage, ApiProblem, ClientOrderPage[], unknown[], string | undefined>({
    queryKey: ['client orders', filter],
    queryFn: ({ pageParam: cursor, signal }) =>
      call('POST /v1/client-orders/search', { body: { ...filter, cursor, limit: pageSize }, signal }),
    // Cache the list for a minute, because each request writes audit entries and reads the order archive.
    staleTime: 60_000,
    initialPageParam: undefined,
    getNextPageParam: ({ next }) => next,
    select: ({ pages }) => pages,
  });
};

/** Downloads the list as a file. If that takes more than a few seconds, opens the report's page instead. */
const useExport = ({ clientId, ...period }: Filter, format: 'pdf' | 'xlsx') => {
  const { call } = useDesk();
  const navigate = route.useNavigate();

  const action = useAction(async () => {
    const { reportId, links } = await call('POST /v1/reports', {
      query: { wait: 10 },
      body: {
        kind: 'client-overview',
        parameters: { clientId, details: 'true' },
        ...period,
        format,
        purpose: ownOrdersPurpose,
      },
    });
    if (!links.download) return navigate({ to: '/relatorios/$reportId', params: { reportId } });

    const { url } = await call('GET /v1/reports/{reportId}/download', { path: { reportId } });
    redirect(url);
  });
  return { ...action, format };
};

const Filters = () => {
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const [contrato, setContract] = useState(search.contrato ?? '');
  const [de, setFirst] = useState(search.de ?? '');
  const [ate, setLast] = useState(search.ate ?? '');
  const apply = useAction(async () => {
    refuse(badPeriod(['/from', de], ['/to', ate]));
    await navigate({ search: { ...search, contrato, de, ate } });
  });

  return (
    <Form send={apply.run} problem={apply.problem} className={styles.filters} aria-label="Filtros">
      <TextField label="Contrato" pointer="/contract" value={contrato} onChange={setContract} />
      <TextField label="Criadas de" pointer="/from" type="date" value={de} onChange={setFirst} />
      <TextField label="Criadas até" pointer="/to" type="date" value={ate} onChange={setLast} />
      <Button type="submit" variant="default">
        Filtrar
      </Button>
    </Form>
  );
};

const Awaiting = ({ orders, isFiltered }: { orders: number; isFiltered: boolean }) => (
  <StateWord tone={orders > 0 ? 'warn' : 'off'} tinted>
    {orders > 0 ? quantity(orders, 'ordem aguarda', 'ordens aguardam') : 'Nenhuma ordem aguarda'} assinaturas
    {isFiltered && ' nesta busca'}
  </StateWord>
);

/** What the customer borrows and what they guarantee. The two are never added. */
const Totals = ({ totals }: Pick<ClientOrderPage, 'totals'>) => (
  <dl className={styles.totals} aria-label="Totais">
    {Object.entries({ 'Como tomador': totals.borrower, 'Como garantidor': totals.guarantor })
      .filter(([, { orders }]) => orders > 0)
      .map(([name, { orders, amountCents, signedCents }]) => (
        <div key={name}>
          <dt className="soft">{name}</dt>
          <dd>
            <strong>{money(amountCents)}</strong> em {quantity(orders, 'ordem', 'ordens')}
            <span className="soft"> · {money(signedCents)} nas assinadas</span>
          </dd>
        </div>
      ))}
  </dl>
);

const Coverage = ({ coverage }: Pick<ClientOrderPage, 'coverage'>) => (
  <p className="soft">
    As ordens com mais de {archiveAge(useDesk().settings.archiveOlderThan)}, mesmo arquivadas, estão no fim
    desta lista e nos arquivos que você baixar.
    {coverage?.omitted && ' Faltam as ordens recentes feitas em outros sistemas do banco.'}
    {coverage?.skipped && ` ${skippedItemsWords(coverage.skipped.count)}.`}
  </p>
);

/** The first screen of a bank's customer: their own orders, with those that await a signature first. */
export const ClientOrdersPage = () => {
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const { clients: own = [] } = useDesk().person;
  const clientId = own.find((id) => id === search.clientId) ?? own[0];
  const filter = { clientId, from: startOfDay(search.de ?? ''), to: startOfDay(search.ate ?? '', 1) };
  const list = useClientOrders({ ...filter, contract: search.contrato });
  const downloads = [useExport(filter, 'pdf'), useExport(filter, 'xlsx')];
  const problem = downloads.find((download) => download.problem)?.problem;

  const [first] = list.data ?? [];
  const orders = list.data?.flatMap(({ items }) => items) ?? [];
  const isFiltered = Boolean(filter.from ?? filter.to ?? search.contrato);
  const nameOf = (id: string): string =>
    [first?.clients.find((client) => client.clientId === id)?.name, document(id)].filter(Boolean).join(' · ');

  const actions = (
    <>
      {own.length > 1 && (
        <SelectField
          label="Cliente"
          value={clientId ?? ''}
          options={own.map((value) => ({ value, name: nameOf(value) }))}
          onChange={(chosen) => void navigate({ search: { ...search, clientId: chosen } })}
        />
      )}
      {downloads.map(({ format, busy, run }) => (
        <Button
          key={format}
          variant="default"
          loading={busy}
          disabled={orders.length === 0}
          onClick={() => void run()}
        >
          {search.contrato ? 'Baixar todas em' : 'Baixar'} {reportFormat[format]}
        </Button>
      ))}
    </>
  );
  const about = (
    <>
      {clientId && <span>{unbroken(nameOf(clientId))}</span>}
      {first && <Awaiting orders={first.awaiting} isFiltered={isFiltered} />}
    </>
  );

  return (
    <Page title="Suas ordens" about={about} actions={actions}>
      {problem && <ProblemNotice problem={problem} />}
      <Filters key={`${search.contrato} ${search.de} ${search.ate}`} />
      {first && first.totals.borrower.orders + first.totals.guarantor.orders > 0 && (
        <Totals totals={first.totals} />
      )}
      <QueryResult to={list} waiting="Carregando suas ordens">
        {() => (
          <ClientOrderTable
            orders={orders}
            empty={isFiltered ? 'Nenhuma ordem atende à busca.' : 'Nenhuma ordem ainda.'}
          />
        )}
      </QueryResult>
      {first && first.total > 0 && (
        <div className="list-foot">
          <span role="status">
            {count(orders.length)} de {quantity(first.total, 'ordem', 'ordens')}
          </span>
          {list.hasNextPage && (
            <Button
              variant="subtle"
              size="xs"
              loading={list.isFetchingNextPage}
              onClick={() => void list.fetchNextPage()}
            >
              Mostrar mais antigas
            </Button>
          )}
        </div>
      )}
      <div className="stack">
        <p className="soft">
          Nem sempre todos precisam assinar: o convite do banco diz quem assina com quem, e onde. Se ele não
          chegou, fale com o seu gerente. Com o número da ordem, ele também informa a data de cada assinatura
          e envia o comprovante em PDF.
        </p>
        <Coverage coverage={first?.coverage ?? null} />
      </div>
    </Page>
  );
};
