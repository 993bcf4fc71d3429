// The Brotli decoder of older Node releases can run code that malformed data contains (CVE-2026-111497). On such a
// Node, Lastro neither requests nor decodes Brotli from other servers. Data that Lastro compressed itself is safe.

import type { Dispatcher } from 'undici';
import { ConnectionError } from './errors.ts';

const firstFixedNode = { minor: 22, patch: 1 };

/**
 * Whether a Node release is known to have the fix; the one bundled for Intel Macs does not. The version of its Brotli
 * library does not show that, because Node patched the library in place.
 */
export const hasBrotliFix = (node: string = process.versions.node): boolean => {
  const [major, minor = 0, patch = 0] = node.split('.').map(Number);
  const difference = minor - firstFixedNode.minor || patch - firstFixedNode.patch;
  return major === 24 && difference >= 0;
};

/** The value of `Accept-Encoding` for a request that accepts compression. */
export const acceptedEncodings = (): string => (hasBrotliFix() ? 'gzip, deflate, br' : 'gzip, deflate');

export const brotliRefusal = (): ConnectionError =>
  new ConnectionError(
    'bad_encoding',
    `the response is compressed with Brotli, which Node ${process.versions.node} may not decode safely (CVE-2026-111497); use the newest Node 24, or make the server use gzip`,
  );

const refuseBrotli: Dispatcher.DispatcherComposeInterceptor = (dispatch) => (request, handler) => {
  // `fetch` passes its headers as an object.
  const headers = Object.entries(request.headers ?? {}).map(([name, value]) => {
    const asksForBrotli = name.toLowerCase() === 'accept-encoding' && /\bbr\b/i.test(String(value));
    return [name, asksForBrotli ? acceptedEncodings() : value];
  });
  const safeRequest = Array.isArray(request.headers)
    ? request
    : { ...request, headers: Object.fromEntries(headers) };

  return dispatch(safeRequest, {
    onRequestStart: (...args) => handler.onRequestStart?.(...args),
    onRequestUpgrade: (...args) => handler.onRequestUpgrade?.(...args),
    onResponseStart: (controller, status, responseHeaders, statusText) => {
      if (/\bbr\b/i.test(String(responseHeaders['content-encoding']))) {
        controller.abort(brotliRefusal());
      } else {
        handler.onResponseStart?.(controller, status, responseHeaders, statusText);
      }
    },
    onResponseData: (...args) => handler.onResponseData?.(...args),
    onResponseEnd: (...args) => handler.onResponseEnd?.(...args),
    onResponseError: (...args) => handler.onResponseError?.(...args),
  });
};

/** Returns a dispatcher that is safe to pass to `fetch`, which decodes every response by itself. */
export const safeForFetch = (dispatcher: Dispatcher): Dispatcher =>
  hasBrotliFix() ? dispatcher : dispatcher.compose(refuseBrotli);

/** Protects the global `fetch`, which libraries and users' definitions call too. Call it after `useProxy`. */
export const protectGlobalFetch = async (): Promise<void> => {
  if (hasBrotliFix()) {
    return;
  }

  const { getGlobalDispatcher, setGlobalDispatcher } = await import('undici');
  setGlobalDispatcher(safeForFetch(getGlobalDispatcher()));
};
