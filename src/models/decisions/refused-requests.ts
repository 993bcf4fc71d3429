// A refused request stores no decision, so only the API that answered it can report it.

import type { FastifyReply, FastifyRequest } from 'fastify';
import { collectedGauge } from '../../platform/postgres/collected-gauge.ts';
import type { GaugeDeps } from '../../platform/postgres/queried-gauge.ts';
import { sumOf } from '../../shared/sum.ts';
import { modelParams } from '../route-schemas.ts';
import { currentRoles } from '../versions/roles.ts';

const windowMinutes = 30;

/** The request was not a valid application, or its features could not be read. */
const refusals = [400, 409, 422];

type Minute = { readonly minute: number; decided: number; refused: number };

/**
 * Registers the gauge of recent decision requests, and returns the route's `onResponse` hook that counts them. It is a
 * gauge, because the rate of a counter would miss the requests that create its series.
 */
export const countRequests = (
  deps: GaugeDeps & { readonly clock: () => Date },
): ((request: FastifyRequest, reply: FastifyReply) => Promise<void>) => {
  const byModel = new Map<string, Minute[]>();
  const now = (): number => Math.floor(deps.clock().getTime() / 60_000);
  const recentOf = (model: string): Minute[] =>
    (byModel.get(model) ?? []).filter(({ minute }) => minute > now() - windowMinutes);

  const gauge = {
    name: 'lastro_model_requests',
    help: `Decision requests that this process decided or refused in the last ${windowMinutes} minutes.`,
    labelNames: ['model', 'result'],
  };
  collectedGauge(deps, gauge, async () =>
    [...byModel.keys()].flatMap((model) =>
      (['decided', 'refused'] as const).map((result) => ({
        labels: { model, result },
        value: sumOf(recentOf(model), (each) => each[result]),
      })),
    ),
  );

  return async ({ params }, { statusCode }) => {
    const { model } = params as { model: string };
    const isRefused = refusals.includes(statusCode);
    // A caller may name any model, and each name would be a series.
    const hasChampion = async (): Promise<boolean> =>
      byModel.has(model) ||
      (modelParams.safeParse(params).success && (await currentRoles(deps.db, model)).champion !== undefined);
    if (statusCode !== 201 && !(isRefused && (await hasChampion()))) {
      return;
    }

    let current = byModel.get(model)?.at(-1);
    if (current?.minute !== now()) {
      current = { minute: now(), decided: 0, refused: 0 };
      byModel.set(model, [...recentOf(model), current]);
    }
    current[isRefused ? 'refused' : 'decided']++;
  };
};
