import type { HttpResponse } from '../http-response.ts';
import type { Day } from './calendar.ts';
import type { Changes } from './changes.ts';

export type ApiRequest = {
  /** The path, relative to the API's base URL. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly changes: Changes;
  /** The latest day for which the simulated APIs have data. */
  readonly today: Day;
};

/** Handles a request; undefined if the API has no such path. */
export type ApiHandler = (request: ApiRequest) => HttpResponse | undefined;
