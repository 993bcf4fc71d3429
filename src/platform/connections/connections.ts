import { dirname } from 'node:path';
import { z } from 'zod';
import type { Config } from '../config.ts';
import { isInline, readYamlSetting } from '../yaml-file.ts';
import { connectionSchemas, type HttpConnection, type WebhookReceiver } from './definition.ts';

/** Refuses entries that leave it unclear where an area's messages go, or which secret signs them. */
const checkAreaWebhooks = (webhooks: Record<string, WebhookReceiver>, context: z.RefinementCtx): void => {
  const entries = Object.entries(webhooks).filter(([, { url }]) => URL.canParse(url));

  for (const [index, [name, { url, areas }]] of entries.entries())
    for (const [otherName, other] of entries.slice(0, index)) {
      const refuse = (field: string, message: string): void =>
        context.addIssue({ code: 'custom', path: [name, field], message });

      const shared = areas?.find((area) => other.areas?.includes(area));
      if (shared) refuse('areas', `${shared} already has the webhook ${otherName}; an area can have one`);

      if (isSameAddress(url, other.url) && (areas || other.areas))
        refuse('url', `${otherName} has the same address; use another path, or list all areas in one entry`);
    }
};

const fileSchema = (folder: string) => {
  const { http, partner, webhook, serviceNow, smtp, kafka, database, revocation } = connectionSchemas(folder);
  const name = z.string().regex(/^[a-z][\w-]*$/, 'expected a name in lower case');
  const partnerName = z.enum([
    'default',
    'parameters',
    'domains',
    'powers',
    'people',
    'registry',
    'notifications',
  ]);
  return z.strictObject({
    partners: z.partialRecord(partnerName, partner).default({}),
    sources: z.record(name, http).default({}),
    webhooks: z.record(name, webhook).superRefine(checkAreaWebhooks).default({}),
    alerts: z.record(name, http).default({}),
    kafka: z.record(name, kafka).default({}),
    databases: z.record(name, database).default({}),
    servicenow: serviceNow.optional(),
    smtp: smtp.optional(),
    signatures: z
      .strictObject({ revocation: revocation.optional(), timestamps: http.optional() })
      .default({}),
  });
};

/** The connections file. Each purpose has its own section, so that a callback URL cannot borrow a partner's credentials. */
export type Connections = z.output<ReturnType<typeof fileSchema>>;

const loaded = new WeakMap<object, Connections>();

/**
 * The connections that LASTRO_CONNECTIONS defines, read once for each configuration.
 * @throws ExpectedError if the file cannot be read or is not valid
 */
export const connectionsOf = (config: Partial<Pick<Config, 'LASTRO_CONNECTIONS'>>): Connections => {
  const { LASTRO_CONNECTIONS: value = '{}' } = config;
  const connections =
    loaded.get(config) ??
    readYamlSetting(
      { setting: 'LASTRO_CONNECTIONS', value, docs: 'docs/operations/connections.md' },
      fileSchema(isInline(value) ? '.' : dirname(value)),
    );
  loaded.set(config, connections);
  return connections;
};

/** Whether a URL has the same origin as `base`, and a path equal to or below the path of `base`. */
export const isBelow = (base: string, { origin, pathname }: URL): boolean => {
  const root = new URL(base);
  const prefix = root.pathname.replace(/\/+$/, '');
  // Reject `..%2f` and `..;/`, which some servers resolve to a parent path, outside `base`.
  const escapes = /(?:^|\/|%2f|%5c)(?:\.|%2e){2}(?:%2f|%5c|;|\/|$)/i.test(pathname);
  return origin === root.origin && !escapes && `${pathname}/`.startsWith(`${prefix}/`);
};

export const isSameAddress = (one: string, other: string): boolean =>
  isBelow(one, new URL(other)) && isBelow(other, new URL(one));

/** The connection whose URL is the longest prefix of an address. */
export const connectionFor = <Connection extends HttpConnection>(
  connections: readonly Connection[],
  address: URL,
): Connection | undefined =>
  connections
    .filter(({ url }) => isBelow(url, address))
    .toSorted((one, other) => other.url.length - one.url.length)[0];
