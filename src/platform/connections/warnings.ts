/** Finds the parts of the connections file that have no effect. */
import { type Connections, isSameAddress } from './connections.ts';
import type { HttpConnection, PartnerConnection } from './definition.ts';

type Entry = readonly [path: string, connection: HttpConnection & Pick<PartnerConnection, 'secondUrl'>];

const entriesOf = (
  section: string,
  connections: Readonly<Record<string, HttpConnection | undefined>>,
): Entry[] =>
  Object.entries(connections).flatMap(([name, connection]): Entry[] =>
    connection ? [[section ? `${section}.${name}` : name, connection]] : [],
  );

const unusedFields = ([path, { url, secondUrl, auth, tls, headers = {} }]: Entry): string[] => {
  const addresses = [url, secondUrl, auth?.type === 'oauth' ? auth.tokenUrl : undefined];
  const usesTls = addresses.some((address) => address && new URL(address).protocol === 'https:');
  const authorization = Object.keys(headers).find((name) => name.toLowerCase() === 'authorization');

  return [
    ...(tls && !usesTls
      ? [`${path}.tls is not used, and nothing is encrypted; write the url with https`]
      : []),
    ...(auth && authorization ? [`${path}.headers.${authorization} is replaced by auth; remove one`] : []),
  ];
};

/** A request takes one entry of a section, by its address. */
const sharedAddresses = (entries: readonly Entry[]): string[] =>
  entries.flatMap(([path, { url }], index) => {
    const [other] = entries.slice(0, index).find(([, each]) => isSameAddress(each.url, url)) ?? [];
    return other
      ? `${path} has the url of ${other}, so only one of them is used; give each its own path`
      : [];
  });

export const connectionWarnings = (connections: Connections): string[] => {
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
