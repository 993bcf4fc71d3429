import { Kbd } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { createSpotlight, Spotlight } from '@mantine/spotlight';
import IconSearch from '@tabler/icons-react/icons/IconSearch';
import { useNavigate } from '@tanstack/react-router';
import { type KeyboardEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import type { OrderSummary } from '../../../src/client/openapi.ts';
import { counted, document } from '../format.ts';
import { useApiQuery } from '../parts/api-query.ts';
import { useNames } from '../parts/names.ts';
import { StateWord } from '../parts/state.tsx';
import { useDesk } from '../session/session.tsx';
import { orderState } from '../words/order-state.ts';
import { actWords, partyName } from '../words/words.ts';
import { useSections } from './sections.ts';
import '@mantine/spotlight/styles.layer.css';

const [store, spotlight] = createSpotlight();

/**
 * Selects the first entry again once results arrive. Mantine only does so when the text changes, which is too
 * early.
 */
const chooseFirst = (): HTMLElement | null => {
  const list = window.document.querySelector('.mantine-Spotlight-actionsList');
  const first = list?.querySelector<HTMLElement>('[data-action]') ?? null;
  list?.querySelector('[data-selected]')?.removeAttribute('data-selected');
  first?.setAttribute('data-selected', 'true');
  store.updateState((state) => ({ ...state, selected: 0 }));
  return first;
};

/**
 * The command palette: searches companies, orders and actions. With no text, it lists recent orders and
 * pages.
 */
const Palette = ({ onClose }: { onClose: () => void }) => {
  const { may } = useDesk();
  const navigate = useNavigate();
  const [text, setText] = useState('');
  const [searchText] = useDebouncedValue(text.trim(), 150);
  useEffect(() => spotlight.open(), []);
  const mayRead = may('orders:read');
  const found = useApiQuery('GET /v1/search', {
    query: { q: searchText },
    when: mayRead && searchText.length > 1,
    keep: true,
  });
  const recent = useApiQuery('GET /v1/orders', { query: { limit: 5 }, when: mayRead && searchText === '' });
  const orders = (searchText === '' ? recent.data?.items : found.data?.orders) ?? [];
  const companies = searchText === '' ? [] : (found.data?.companies ?? []);
  const [company] = companies;
  const wanted = searchText.toLocaleLowerCase('pt-BR');
  const pages = useSections().filter(({ name }) => name.toLocaleLowerCase('pt-BR').includes(wanted));
  // True while the displayed results belong to an earlier query.
  const isOld =
    text.trim() !== searchText || (searchText.length > 1 && (found.isLoading || found.isPlaceholderData));
  // An Enter pressed on stale results is deferred until the results for the typed text arrive.
  const isEnterPending = useRef(false);
  const shown = [
    ...companies.map(({ document: cnpj }) => cnpj),
    ...orders.map(({ orderKey }) => orderKey),
  ].join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new result list must reselect its first entry
  useEffect(() => {
    if (isOld) return;
    const first = chooseFirst();
    if (isEnterPending.current) first?.click();
    isEnterPending.current = false;
  }, [isOld, shown]);
  const waitForAnswer = (event: KeyboardEvent): void => {
    isEnterPending.current = isOld && event.key === 'Enter';
    if (isEnterPending.current) event.stopPropagation();
  };
  const isEmpty = companies.length + orders.length + pages.length === 0;
  return (
    <Spotlight.Root
      store={store}
      query={text}
      onQueryChange={setText}
      onSpotlightClose={onClose}
      lockScroll={false}
      centered={false}
      transitionProps={{ duration: 0 }}
      shortcut={null}
      size={620}
      radius={12}
      yOffset={108}
      overlayProps={{ backgroundOpacity: 0.28 }}
      attributes={{ content: { 'aria-label': 'Buscar ou executar' } }}
    >
      <Spotlight.Search
        placeholder="Empresa, CNPJ, contrato ou número"
        aria-label="Buscar ou executar"
        onKeyDownCapture={waitForAnswer}
        leftSection={<IconSearch size={18} stroke={1.8} aria-hidden />}
      />
      <Spotlight.ActionsList>
        {companies.length > 0 && (
          <Spotlight.ActionsGroup label="Empresa">
            {companies.map(({ document: cnpj, name, orders: many }) => (
              <Spotlight.Action
                key={cnpj}
                onClick={() => void navigate({ to: '/ordens', search: { busca: cnpj } })}
              >
                <Entry name={name ?? document(cnpj)} about={document(cnpj)}>
                  <small>{counted(many, 'ordem', 'ordens')}</small>
                </Entry>
              </Spotlight.Action>
            ))}
          </Spotlight.ActionsGroup>
        )}
        {orders.length > 0 && (
          <Spotlight.ActionsGroup label={searchText === '' ? 'Ordens recentes' : 'Ordens'}>
            {orders.map((order) => (
              <Spotlight.Action
                key={order.orderKey}
                onClick={() =>
                  void navigate({ to: '/ordens/$orderKey', params: { orderKey: order.orderKey } })
                }
              >
                <OrderEntry order={order} isOfCompany={companies.length === 1} />
              </Spotlight.Action>
            ))}
          </Spotlight.ActionsGroup>
        )}
        {company && (
          <Spotlight.ActionsGroup label="Ações">
            {may('orders:write') && (
              <Spotlight.Action
                onClick={() => void navigate({ to: '/ordens/nova', search: { cnpj: company.document } })}
              >
                <Entry name="Nova ordem para esta empresa" />
              </Spotlight.Action>
            )}
            {may('reports:write') && (
              <Spotlight.Action
                onClick={() =>
                  void navigate({
                    to: '/relatorios',
                    search: { pedir: 'client-orders', clientId: company.document },
                  })
                }
              >
                <Entry name="Pedir relatório das ordens dela" about="inclui o arquivo" />
              </Spotlight.Action>
            )}
          </Spotlight.ActionsGroup>
        )}
        {pages.length > 0 && (
          <Spotlight.ActionsGroup label="Páginas">
            {pages.map(({ to, name }) => (
              <Spotlight.Action key={to} onClick={() => void navigate({ to })}>
                <Entry name={name} />
              </Spotlight.Action>
            ))}
          </Spotlight.ActionsGroup>
        )}
        {isEmpty && !found.isFetching && <Spotlight.Empty>Nada com “{searchText}”</Spotlight.Empty>}
      </Spotlight.ActionsList>
      <div className="palette-foot">
        <span className="keys">
          <Kbd>↑</Kbd>
          <Kbd>↓</Kbd> andar
        </span>
        <span className="keys">
          <Kbd>↵</Kbd> abrir
        </span>
        <span className="keys">
          <Kbd>Esc</Kbd> fechar
        </span>
      </div>
    </Spotlight.Root>
  );
};

const Entry = ({ name, about, children }: { name: string; about?: string; children?: ReactNode }) => (
  <>
    <strong>{name}</strong>
    {about && <small className="cut">{about}</small>}
    <span className="entry-end">{children}</span>
  </>
);

/**
 * An order in the command palette. If it is listed under its company, it is labelled with its contract id
 * instead of the company's name.
 */
const OrderEntry = ({ order, isOfCompany }: { order: OrderSummary; isOfCompany: boolean }) => {
  const nameOf = useNames();
  const { tone, word } = orderState(order);
  const company = partyName(order.requester);
  const [name, ...others] =
    isOfCompany && order.contractId ? [order.contractId] : [company, order.contractId];
  const about = [...others, actWords(order, nameOf)];
  return (
    <Entry name={name ?? company} about={about.filter(Boolean).join(', ')}>
      <StateWord tone={tone}>{word}</StateWord>
    </Entry>
  );
};

export default Palette;
