import type { IncomingMessage, ServerResponse } from 'node:http';
import { type FaultInjectionDeps, respondAs } from '../fault-injection.ts';
import { type HttpResponse, json } from '../http-response.ts';
import type { ApiHandler } from './api-request.ts';
import { handleBrasilApi } from './brasilapi.ts';
import { type Changes, type SandboxApi, sandboxApis } from './changes.ts';
import { handleCredito } from './credito.ts';
import { handleIbge } from './ibge.ts';
import { handlePtax } from './ptax.ts';
import { handleRates } from './rates.ts';
import { handleSgs } from './sgs.ts';

const handlers: Record<SandboxApi, ApiHandler> = {
  sgs: handleSgs,
  ptax: handlePtax,
  ibge: handleIbge,
  brasilapi: handleBrasilApi,
  credito: handleCredito,
  rates: handleRates,
};

export type ApiServicesDeps = FaultInjectionDeps & {
  changes: Changes;
  /** The current time. Data after the current day counts as unpublished. */
  clock: () => Date;
};

const notFound: HttpResponse = json(404, { message: 'not found' });
const readOnly: HttpResponse = json(405, { message: 'method not allowed' }, { allow: 'GET' });

/**
 * Handles a request to one of the public APIs, each served under `/apis/<name>` as the real one is under its host.
 * Returns false if the request is for none of them.
 */
export const handleApis = async (
  deps: ApiServicesDeps,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<boolean> => {
  const url = new URL(request.url ?? '/', 'http://sandbox');
  const [, folder, name = ''] = url.pathname.split('/', 3);
  const api = folder === 'apis' ? sandboxApis.find((one) => one === name) : undefined;
  if (!api) return false;
  await respondAs(deps, { target: api }, { request, response }, () => {
    if (request.method !== 'GET') return readOnly;
    const path = decodeURIComponent(url.pathname.slice(`/apis/${api}`.length));
    const today = deps.clock().toISOString().slice(0, 10);
    return handlers[api]({ path, query: url.searchParams, changes: deps.changes, today }) ?? notFound;
  });
  return true;
};
