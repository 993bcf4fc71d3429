/** Finds the parts of the connections file that have no effect. */
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { type Connections, isSameAddress } from './connections.ts';
import type { HttpConnection } from './definition.ts';

type Entry = readonly [path: string, connection: HttpConnection];

const entriesOf = (
  section: string,
  connections: Readonly<Record<string, HttpConnection | undefined>>,
): Entry[] =>
  Object.entries(connections).flatMap(([name, connection]): Entry[] =>
    connection ? [[section ? `${section}.${name}` : name, connection]] : [],
  );

const headerReplacedNotice = defineNotice({
  code: 'platform.header_replaced',
  harmlessBecause: 'The request has the credentials of `auth`, and the server refuses it if they are wrong.',
  message: ({ path, authorization }: { path: string; authorization: string }) =>
    `${path}.headers.${authorization} is replaced by auth; remove one`,
});

const unusedFields = ([path, { auth, headers = {} }]: Entry): Notice[] => {
  const authorization = Object.keys(headers).find((name) => name.toLowerCase() === 'authorization');

  return auth && authorization ? [headerReplacedNotice({ path, authorization })] : [];
};

const addressSharedNotice = defineNotice({
  code: 'platform.address_shared',
  harmlessBecause: 'Both entries were written for the same address, so no credential goes to another.',
  message: ({ path, other }: { path: string; other: string }) =>
    `${path} has the url of ${other}, so only one of them is used; give each its own path`,
});

/** A request takes one entry of a section, by its address. */
const sharedAddresses = (entries: readonly Entry[]): Notice[] =>
  entries.flatMap(([path, { url }], index) => {
    const [other] = entries.slice(0, index).find(([, each]) => isSameAddress(each.url, url)) ?? [];
    return other ? addressSharedNotice({ path, other }) : [];
  });

export const connectionWarnings = (connections: Connections): Notice[] => {
  const { partners, servicenow, signatures, kafka } = connections;
  const byAddress = (['sources', 'webhooks', 'alerts'] as const).map((name) =>
    entriesOf(name, connections[name]),
  );
  const others = [
    ...entriesOf('partners', partners),
    ...entriesOf('', { servicenow, 'signatures.timestamps': signatures.timestamps }),
    ...Object.entries(kafka).flatMap(([name, { schemaRegistry }]) =>
      entriesOf(`kafka.${name}`, { schemaRegistry }),
    ),
  ];

  return [...[...others, ...byAddress.flat()].flatMap(unusedFields), ...byAddress.flatMap(sharedAddresses)];
};
