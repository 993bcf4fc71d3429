import { fillBody, type Reveal } from '../definition/body-template.ts';
import type { HttpSource, Secret } from '../definition/declaration.ts';
import { requestBody } from '../definition/http-requests.ts';
import { fillTemplate, type TemplateValues } from '../definition/url-template.ts';
import { PaginationLostError } from '../errors.ts';
import { type PageState, pageValues } from './pagination.ts';

/** Builds a page's path and query. Some APIs reject an empty cursor, so the first request omits `param`. */
const pathOf = ({ path, pagination }: HttpSource, values: TemplateValues): string => {
  const filled = fillTemplate(path, values);
  if (pagination?.kind !== 'cursor' || pagination.param === undefined || values.cursor === undefined)
    return filled;
  const parameter = [pagination.param, values.cursor].map(encodeURIComponent).join('=');
  return `${filled}${filled.includes('?') ? '&' : '?'}${parameter}`;
};

const nextAddress = (
  source: HttpSource,
  base: string,
  state: PageState,
  values: TemplateValues,
): string | undefined => {
  const { pagination } = source;
  if (state.next === null || (pagination?.kind !== 'link' && pagination?.kind !== 'odata')) return undefined;
  const url = URL.parse(
    state.next,
    state.next.startsWith('?') ? `${base}${pathOf(source, values)}` : `${base}/`,
  );
  // Never follow a link to another origin, which would receive the secret headers.
  if (url?.origin !== new URL(base).origin) {
    const found = url?.origin ?? `an invalid URL (${state.next.slice(0, 200)})`;
    throw new PaginationLostError(`the next page must be on ${new URL(base).origin}, found ${found}`);
  }
  return url.href;
};

/** Builds the request for one page. Its headers and body have the names of their secrets, not the values. */
export const buildRequest = (source: HttpSource, base: string, state: PageState, shared: TemplateValues) => {
  const values = { ...shared, ...pageValues(source.pagination ?? { kind: 'none' }, state) };
  const body = requestBody(source);
  const sendsJson = typeof body === 'object';

  const headers = Object.entries<string | Secret>({ accept: 'application/json', ...source.headers });
  const hasContentType = headers.some(([name]) => name.toLowerCase() === 'content-type');
  if (sendsJson && !hasContentType) headers.push(['content-type', 'application/json']);

  return {
    method: source.method ?? (sendsJson ? 'POST' : 'GET'),
    address: nextAddress(source, base, state, values) ?? `${base}${pathOf(source, values)}`,
    body: body === undefined ? undefined : fillBody(body, values),
    bodyToSend: (reveal: Reveal) => (body === undefined ? undefined : fillBody(body, values, reveal)),
    headers,
  };
};
