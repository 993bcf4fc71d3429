import { useDebouncedValue } from '@mantine/hooks';
import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import type { AreaStandards, Simulation } from '../../../../src/client/openapi.ts';
import type { Body } from '../../api/client.ts';
import { ApiProblem, type Violation } from '../../api/problem.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import type { useDraft } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { type GeneratedRules, missingOf, type NewOrderState, orderBody } from './form.ts';

/**
 * Debounce delay after the last edit. A simulation calls partners, so half-typed values should not trigger
 * one.
 */
const pauseMs = 400;

/** Interval at which a simulation is retried while a partner or the API is unavailable. */
const retryMs = 5_000;

/**
 * Whether the error is a technical failure or overload. Such errors say nothing about the order and must not
 * block its creation.
 */
const isTechnical = ({ status, type }: ApiProblem): boolean =>
  status === 0 || status >= 500 || type === 'too-much-work' || type === 'rate-limited';

export type Simulated = {
  /** The latest simulation result. While `isOld` is true, it belongs to an earlier state of the form. */
  readonly result: Simulation | undefined;
  readonly isOld: boolean;
  /** The fields that must be filled in before a simulation can run. */
  readonly missing: readonly string[];
  /** A technical failure of the simulation. The order may still be created. */
  readonly failure: ApiProblem | undefined;
  /** Validation errors, shown at their fields. */
  readonly violations: readonly Violation[];
  /** Validation errors from an attempt to create the order, also shown above the form. */
  readonly refused: readonly Violation[];
  /** True if the user submitted before the simulation finished, so the order has not been created yet. */
  readonly isHeld: boolean;
  readonly create: ReturnType<typeof useAction<[]>>;
};

/**
 * Simulates the form whenever the user stops typing, and creates only an order that was simulated. If the
 * form has changed since, submitting runs a new simulation first, so that the user sees the result before
 * anything is stored.
 */
export const useSimulation = (
  state: NewOrderState,
  standards: AreaStandards | undefined,
  made: GeneratedRules | undefined,
  { forget }: Pick<ReturnType<typeof useDraft>, 'forget'>,
  onCreated: (orderKey: string) => Promise<void>,
): Simulated => {
  const { call } = useDesk();
  const queries = useQueryClient();
  const navigate = useNavigate();
  const { body, violations: unread } = orderBody(state, standards, made);
  const content = JSON.stringify(body);
  const [debounced] = useDebouncedValue(content, pauseMs);
  const missing = missingOf(state, standards);
  const ready = missing.length === 0;
  const asked = JSON.parse(debounced) as Body<'POST /v1/orders/simulate'>;
  const { data, error, isPlaceholderData } = useApiQuery('POST /v1/orders/simulate', {
    body: asked,
    when: ready && debounced === content,
    keep: true,
    again: (answer, problem) =>
      (problem ? isTechnical(problem) : answer?.waiting?.reason === 'waiting_partner') && retryMs,
  });
  const [refusal, setRefusal] = useState<{ content: string; violations: readonly Violation[] }>();
  const [held, setHeld] = useState<string>();
  const isCurrent = debounced === content && !isPlaceholderData;
  const failure = isCurrent && error && isTechnical(error) ? error : undefined;

  const create = useAction(async () => {
    if (unread.length > 0) return setRefusal({ content, violations: unread });
    setRefusal(undefined);
    if (!(isCurrent && (data || failure))) {
      try {
        const result = await call('POST /v1/orders/simulate', { body });
        queries.setQueryData(['POST /v1/orders/simulate', undefined, undefined, body], result);
        return setHeld(content);
      } catch (problem) {
        if (!(problem instanceof ApiProblem) || problem.violations.length === 0) throw problem;
        return setRefusal({ content, violations: problem.violations });
      }
    }
    const placed = await call('POST /v1/orders', { body });
    forget();
    await onCreated(placed.orderKey);
    // Refetch the list of bank departments (areas), which may have been fetched before the server knew the
    // name of this order's area.
    void queries.invalidateQueries({ queryKey: ['GET /v1/areas'] });
    // The order's page reads the contract's other orders, and may open before the new order's event arrives.
    void queries.invalidateQueries({ queryKey: ['GET /v1/orders'] });
    await navigate({ to: '/ordens/$orderKey', params: { orderKey: placed.orderKey } });
  });
  const isRefused = refusal && (refusal.content === content || !ready);
  const refused = isRefused ? refusal.violations : (create.problem?.violations ?? []);
  return {
    result: data,
    isOld: !isCurrent,
    missing,
    failure,
    violations: refused.length > 0 || !isCurrent ? refused : (error?.violations ?? []),
    refused,
    isHeld: held === content,
    create,
  };
};
