import { Button, Kbd, Popover, TextInput } from '@mantine/core';
import IconFilter from '@tabler/icons-react/icons/IconFilter2';
import { getRouteApi } from '@tanstack/react-router';
import { useEffect, useRef, useState } from 'react';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { useLetterKeys } from '../../frame/keys.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreas } from '../../parts/areas.ts';
import { refuse } from '../../parts/checks.ts';
import { MoneyField, SelectField, TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { ButtonLink, ExportLink } from '../../parts/links.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { ViolationList } from '../../parts/violation-list.tsx';
import { Waiting } from '../../parts/waiting.tsx';
import { useLive } from '../../session/live.tsx';
import { failureOptions } from '../../words/order-state.ts';
import { NoOrders } from './no-orders.tsx';
import { OrderPreview } from './order-preview.tsx';
import { exportSearch, filterMistakes, type OrderSearch, orderQuery } from './order-query.ts';
import { OrderTable, rowKeys } from './order-table.tsx';
import { Filtered, Views } from './views.tsx';
import './orders.css';

const route = getRouteApi('/ordens');

/** The order list, with a preview panel for the selected order. */
export const OrdersPage = () => {
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const mistakes = filterMistakes(search);
  const isValid = mistakes.length === 0;
  const { data, error, isFetching, isPlaceholderData, refetch } = useApiQuery('GET /v1/orders', {
    query: orderQuery(search),
    when: isValid,
    keep: true,
  });
  const orders = (isValid && data?.items) || [];
  const look = (ordem: string | undefined): void =>
    void navigate({ search: (before) => ({ ...before, ordem }), replace: true, resetScroll: false });
  const step = (by: 1 | -1): void => {
    const next = rowKeys.step(by);
    if (next && search.ordem) look(next);
  };
  useLetterKeys([
    ['J', () => step(1)],
    ['K', () => step(-1)],
    ['space', () => look(rowKeys.current() ?? undefined)],
  ]);
  const close = (): void => {
    rowKeys.to(search.ordem ?? '');
    look(undefined);
  };
  useFirstRow(search.pagina, isPlaceholderData);
  const selected = search.ordem;
  return (
    <Page
      title="Ordens"
      actions={
        <>
          <SearchBox search={search} />
          <Filters search={search} />
          <ExportLink report="orders-overview" filters={exportSearch(search)} />
        </>
      }
      panel={selected && <OrderPreview orderKey={selected} step={step} close={close} />}
    >
      <Views search={search} />
      <NewOrders again={refetch} />
      <Filtered search={search} />
      {!isValid && (
        <ViolationList
          violations={mistakes.map(({ pointer, text }) => ({
            pointer,
            text: `Filtro “${pointer.slice(1)}”: ${text}`,
          }))}
        />
      )}
      {error && <ProblemNotice problem={error} retry={refetch} />}
      <Waiting for="Carregando ordens" while={isFetching && !data} />
      {orders.length > 0 && (
        <OrderTable orders={orders} selected={selected} look={look} isOld={isPlaceholderData} />
      )}
      {isValid && data && orders.length === 0 && <NoOrders search={search} />}
      {orders.length > 0 && <Foot search={search} next={data?.next ?? null} />}
    </Page>
  );
};

/** A button that shows newly arrived orders. The list does not shift until the user clicks it. */
const NewOrders = ({ again }: { again: () => unknown }) => {
  const { created, seen } = useLive();
  useEffect(seen, [seen]);
  const show = (): void => {
    seen();
    void again();
  };
  return (
    <div role="status" className={created ? 'arrived' : 'hidden'}>
      {created > 0 && (
        <Button variant="subtle" size="xs" onClick={show}>
          Mostrar {quantity(created, 'nova ordem', 'novas ordens')}
        </Button>
      )}
    </div>
  );
};

/** Focuses the first row once another page of the list has loaded. */
const useFirstRow = (page: string | undefined, isLoading: boolean): void => {
  const seen = useRef(page);
  useEffect(() => {
    if (isLoading || seen.current === page) return;
    seen.current = page;
    rowKeys.first();
  }, [page, isLoading]);
};

const SearchBox = ({ search }: { search: OrderSearch }) => {
  const navigate = route.useNavigate();
  const [text, setText] = useState(search.busca ?? '');
  useEffect(() => setText(search.busca ?? ''), [search.busca]);

  const busca = text.trim() || undefined;
  return (
    <Form send={() => navigate({ search: { ...search, busca, pagina: undefined, ordem: undefined } })}>
      <TextInput
        type="search"
        aria-label="Procurar nesta lista"
        placeholder="Empresa, pessoa, contrato"
        maxLength={100}
        value={text}
        onChange={({ currentTarget }) => setText(currentTarget.value)}
      />
    </Form>
  );
};

const filterNames = ['area', 'motivo', 'de', 'ate', 'minimo', 'maximo'] as const;

const Filters = ({ search }: { search: OrderSearch }) => {
  const { choices } = useAreas();
  const navigate = route.useNavigate();
  const [opened, setOpened] = useState(false);
  const [chosen, setChosen] = useState<OrderSearch>({});
  const field = (name: (typeof filterNames)[number]) => ({
    pointer: `/${name}`,
    value: chosen[name] ?? '',
    onChange: (value: string) => setChosen({ ...chosen, [name]: value }),
  });
  const apply = useAction(async () => {
    refuse(filterMistakes(chosen));
    setOpened(false);
    await navigate({ search: { ...search, ...chosen, pagina: undefined, ordem: undefined } });
  });
  const toggle = (): void => {
    apply.clear();
    setChosen(Object.fromEntries(filterNames.map((name) => [name, search[name] ?? ''])));
    setOpened(!opened);
  };
  return (
    <Popover opened={opened} onChange={setOpened} position="bottom-end" trapFocus width={280}>
      <Popover.Target>
        <Button variant="default" leftSection={<IconFilter size={15} aria-hidden />} onClick={toggle}>
          Filtrar
        </Button>
      </Popover.Target>
      <Popover.Dropdown>
        <Form send={apply.run} problem={apply.problem} className="stack">
          {choices.length > 1 && (
            <SelectField label="Área" {...field('area')} options={choices} empty="Todas" />
          )}
          <SelectField
            label="Sem quórum por"
            {...field('motivo')}
            options={failureOptions}
            empty="Não filtrar"
          />
          <TextField label="Criada de" type="date" {...field('de')} />
          <TextField label="Criada até" type="date" {...field('ate')} />
          <MoneyField label="Valor mínimo" {...field('minimo')} />
          <MoneyField label="Valor máximo" {...field('maximo')} />
          <Button type="submit">Aplicar</Button>
        </Form>
      </Popover.Dropdown>
    </Popover>
  );
};

const Foot = ({ search, next }: { search: OrderSearch; next: string | null }) => {
  const counts = useApiQuery('GET /v1/orders/counts');
  return (
    <div className="list-foot">
      <span>{counts.data && quantity(counts.data.today, 'ordem hoje', 'ordens hoje')}</span>
      <nav aria-label="Páginas">
        {search.pagina && (
          <ButtonLink to="/ordens" search={{ ...search, pagina: undefined }} variant="subtle" size="xs">
            Mais novas
          </ButtonLink>
        )}
        {next && (
          <ButtonLink to="/ordens" search={{ ...search, pagina: next }} variant="subtle" size="xs">
            Mais antigas
          </ButtonLink>
        )}
      </nav>
      <span className="keys list-keys">
        <Kbd>J</Kbd>
        <Kbd>K</Kbd> andar <Kbd>Espaço</Kbd> visão rápida <Kbd>↵</Kbd> abrir
      </span>
    </div>
  );
};
