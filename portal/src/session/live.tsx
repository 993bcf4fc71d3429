import { useQueryClient } from '@tanstack/react-query';
import { createContext, type ReactNode, useCallback, useContext, useEffect, useState } from 'react';
import type { OrderPage, OrderSummary } from '../../../src/client/openapi.ts';
import { isStoredData } from '../parts/api-query.ts';
import { useDesk } from './session.tsx';

type Live = {
  /**
   * Number of orders created since the user last refreshed the order list (which calls `seen`). Lists show a
   * button to load them, so that rows do not move under the pointer.
   */
  readonly created: number;
  readonly seen: () => void;
  /** When the connection was lost, or null while connected. */
  readonly lostAt: string | null;
};

const LiveContext = createContext<Live>({ created: 0, seen: () => {}, lostAt: null });

export const useLive = (): Live => useContext(LiveContext);

const retryMs = 3_000;

type OrderEvent = { orderKey: string; change: string; order: OrderSummary };
type RunEvent = { id: string; kind: string; state: string };
type ChangeEvent = { id: string; resubmits: string | null; companies: string[] };

/** Keeps the page's data current with server-sent events (`GET /v1/events`) while the tab is visible. */
export const LiveProvider = ({ children }: { children: ReactNode }) => {
  const { expired } = useDesk();
  const queries = useQueryClient();
  const [created, setCreated] = useState(0);
  const [lostAt, setLostAt] = useState<string | null>(null);
  const [tries, setTries] = useState(0);
  const isVisible = useVisible();
  // biome-ignore lint/correctness/useExhaustiveDependencies: each retry must open a new connection
  useEffect(() => {
    // Do not connect while the tab is hidden, because browsers allow only six connections per host.
    if (expired || !isVisible) return;
    const source = new EventSource('/v1/events?topics=orders,reports,runs,alerts,changes');
    // Cancel before invalidating: a query's initial request may have started before the event, and its stale
    // result would be kept.
    const refetch = (...queryKey: unknown[]): void =>
      void queries.cancelQueries({ queryKey }).then(() => queries.invalidateQueries({ queryKey }));
    let retry: ReturnType<typeof setTimeout>;
    source.onerror = () => {
      setLostAt((since) => since ?? new Date().toISOString());
      // EventSource reconnects by itself after a dropped connection, but not after an error response such as
      // 503.
      if (source.readyState === EventSource.CLOSED)
        retry = setTimeout(() => setTries((count) => count + 1), retryMs);
    };
    source.onopen = () => {
      setLostAt(null);
      // Refetch, because changes made while disconnected are not replayed.
      void queries.invalidateQueries({ predicate: isStoredData });
    };
    source.addEventListener('order', ({ data }) => {
      const { orderKey, change, order } = JSON.parse(data) as OrderEvent;
      if (change === 'create') setCreated((count) => count + 1);
      queries.setQueriesData<OrderPage>(
        { queryKey: ['GET /v1/orders'] },
        (page) =>
          page && { ...page, items: page.items.map((one) => (one.orderKey === orderKey ? order : one)) },
      );
      // Mark the order lists as stale without refetching, so that a list on screen does not change. It
      // reloads on the next visit.
      void queries.invalidateQueries({ queryKey: ['GET /v1/orders'], refetchType: 'none' });
      void queries.invalidateQueries({ queryKey: ['GET /v1/areas'], refetchType: 'none' });
      refetch('GET /v1/orders/{orderKey}', { orderKey });
      refetch('GET /v1/orders/counts');
      refetch('GET /v1/reviews');
      refetch('GET /v1/reviews/documents');
    });
    source.addEventListener('report', () => {
      refetch('GET /v1/reports');
      refetch('GET /v1/reports/{reportId}');
    });
    // These events can come every second, so a request that is under way is left to finish. A form keeps the record
    // that it opened.
    const refresh = (...queryKey: unknown[]): void =>
      void queries.invalidateQueries(
        { queryKey, predicate: (query) => !query.queryKey.includes('uncached') },
        { cancelRefetch: false },
      );
    source.addEventListener('run', ({ data }) => {
      const { id, kind, state } = JSON.parse(data) as RunEvent;
      refresh('GET /v1/runs/{runId}', { runId: id });
      if (kind === 'migrate') {
        refresh('GET /v1/migrations');
        refresh('GET /v1/migrations/{id}');
      } else if (state !== 'running') {
        refresh('GET /v1/flows');
        refresh('GET /v1/lineage');
      }
    });
    source.addEventListener('alert', () => refresh('GET /v1/alerts'));
    source.addEventListener('change', ({ data }) => {
      const { id, resubmits, companies } = JSON.parse(data) as ChangeEvent;
      refetch('GET /v1/mandates/changes');
      for (const changeId of resubmits ? [id, resubmits] : [id]) {
        refresh('GET /v1/mandates/changes/{changeId}', { changeId });
      }
      for (const cnpj of companies) {
        refresh('GET /v1/mandates/companies/{cnpj}', { cnpj });
        refresh('GET /v1/mandates/companies/{cnpj}/signers', { cnpj });
        refresh('GET /v1/mandates/companies/{cnpj}/versions', { cnpj });
      }
    });
    source.addEventListener('reload', () => refetch());
    return () => {
      clearTimeout(retry);
      source.close();
    };
  }, [expired, isVisible, queries, tries]);
  const seen = useCallback(() => setCreated(0), []);
  return <LiveContext value={{ created, lostAt, seen }}>{children}</LiveContext>;
};

const useVisible = (): boolean => {
  const [isVisible, setVisible] = useState(!window.document.hidden);
  useEffect(() => {
    const look = (): void => setVisible(!window.document.hidden);
    window.document.addEventListener('visibilitychange', look);
    return () => window.document.removeEventListener('visibilitychange', look);
  }, []);
  return isVisible;
};
