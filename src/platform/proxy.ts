// The outbound proxy of the bank's network, from the conventional HTTPS_PROXY, HTTP_PROXY and NO_PROXY.
// Clients that open their own connections get it from here; undici clients use `egress.ts`.

/** Hosts that always bypass the proxy: loopback and the AWS credential endpoints. */
const directHosts = ['localhost', '127.0.0.1', '::1', '169.254.169.254', '169.254.170.2', '169.254.170.23'];

const proxyEnv = ({ env } = process) => ({
  http_proxy: env.http_proxy || env.HTTP_PROXY,
  https_proxy: env.https_proxy || env.HTTPS_PROXY,
  no_proxy: [...directHosts, env.no_proxy || env.NO_PROXY || ''].join(','),
});

/** Makes `fetch` and Node's own requests use the proxy, if one is set. Call it before the first request. */
export const useProxy = (): void => {
  const settings = proxyEnv();
  // An `import` of node:http would also load Node's whole fetch implementation, at every start.
  if (settings.http_proxy || settings.https_proxy)
    process.getBuiltinModule('node:http').setGlobalProxyFromEnv(settings);
};

type AwsTimeouts = { connectionTimeout?: number; requestTimeout?: number; socketTimeout?: number };

/**
 * Default AWS timeouts. They limit inactivity, not duration, so a large upload may be slow. With the SDK's
 * retries, a hung call ends in about a minute.
 */
const defaultTimeouts: AwsTimeouts = { connectionTimeout: 5_000, socketTimeout: 12_000 };

/**
 * The `requestHandler` options of an AWS client. By default the SDK has no timeout, and only logs a warning
 * when a request exceeds a configured timeout.
 */
export const awsRequests = (timeouts: AwsTimeouts = defaultTimeouts) => ({
  throwOnRequestTimeout: true,
  ...timeouts,
  httpsAgent: new (process.getBuiltinModule('node:https').Agent)({
    keepAlive: true,
    maxSockets: 50,
    proxyEnv: proxyEnv(),
  }),
});

/**
 * Returns the proxy for an address, or undefined for a direct connection. A name in NO_PROXY also matches its
 * subdomains.
 */
export const proxyOf = ({
  protocol,
  hostname,
  port,
}: Pick<URL, 'protocol' | 'hostname' | 'port'>): URL | undefined => {
  const { http_proxy, https_proxy, no_proxy } = proxyEnv();
  const proxy = protocol === 'https:' ? https_proxy : http_proxy;
  const isDirect = no_proxy.split(/[\s,]+/).some((entry) => {
    const name = entry.replace(/^\*?\./, '');
    return (
      entry === '*' || [hostname, `${hostname}:${port}`].some((to) => to === name || to.endsWith(`.${name}`))
    );
  });
  return proxy && !isDirect ? new URL(proxy) : undefined;
};
