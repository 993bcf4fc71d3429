import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import type { PartnerConnection } from '../platform/connections/definition.ts';
import { openHttpClient } from '../platform/connections/http-client.ts';
import { type PartnerName, partnerNames } from './contract.ts';
import { type Exchange, exchangeOnce, type Reply } from './exchange.ts';

/** The connection of each partner that has one. */
export type PartnerConnections = { readonly [Name in PartnerName]?: PartnerConnection };

/**
 * Returns each partner's connection: its own entry in the connections file, else the file's `default` entry,
 * else one built from the `PARTNERS_*` settings.
 */
export const partnerConnections = (
  config: Pick<Config, 'LASTRO_CONNECTIONS' | 'PARTNERS_URL' | 'PARTNERS_SECOND_URL' | 'PARTNERS_TOKEN'>,
): PartnerConnections => {
  const { PARTNERS_URL: url, PARTNERS_SECOND_URL: secondUrl, PARTNERS_TOKEN: token } = config;
  const { partners } = connectionsOf(config);
  const shared =
    partners.default ?? (url === undefined ? undefined : sharedConnection(url, secondUrl, token));
  return Object.fromEntries(
    partnerNames.flatMap((name) => {
      const connection = partners[name] ?? shared;
      return connection ? [[name, connection]] : [];
    }),
  );
};

/**
 * Builds the connection that all partners share: a URL, an optional second URL and an optional fixed bearer
 * token.
 */
export const sharedConnection = (
  url: string,
  secondUrl: string | undefined,
  token: string | undefined,
): PartnerConnection => ({
  url,
  secondUrl,
  auth: token === undefined ? undefined : { type: 'bearer', token },
});

/** Health check paths of the built-in protocol. */
const healthPaths: Record<PartnerName, string> = {
  parameters: '/parametrizador/v1/saude',
  domains: '/dominios/v1/saude',
  powers: '/poderes/v1/saude',
  people: '/pessoas/v1/saude',
  registry: '/cadastro-unico/v1/saude',
  notifications: '/notificacoes/v1/saude',
};

/** The request that shows whether a partner is up. */
export const healthCheckOf = (partner: PartnerName, { healthPath }: PartnerConnection): Exchange => ({
  method: 'GET',
  path: healthPath ?? healthPaths[partner],
  text: true,
});

/** Sends single requests to a partner, without retries or a breaker: for checks at a terminal. */
export const openProbe = (
  partner: PartnerName,
  connection: PartnerConnection,
): { send: (exchange: Exchange) => Promise<Reply> } & AsyncDisposable => {
  const http = openHttpClient({ ...connection, timeoutMs: connection.timeoutMs ?? 10_000 });
  return {
    send: (exchange) => exchangeOnce({ partner, http, baseUrl: connection.url }, exchange, 'lastro-check'),
    [Symbol.asyncDispose]: http.close,
  };
};
