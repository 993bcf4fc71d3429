import { partnerConnections } from '../partners/partners.ts';
import type { Config } from '../platform/config.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { usesSandbox } from '../platform/real-systems.ts';
import type { PublishedTables } from '../publish/publish.ts';
import type { Section } from '../signed-pdf/signed-pdf.ts';
import type { SubjectsOrder } from './database-records.ts';

/** The kinds of system that receive personal data, and what each gets: in English, then in Portuguese. */
const recipientKinds = {
  partners: [
    'Partner systems: CPFs to look up, and notices to signers',
    'Sistemas parceiros: CPFs consultados e avisos a signatários',
  ],
  receivers: [
    "Areas' systems: messages about their orders, with the signers",
    'Sistemas das áreas: mensagens sobre suas ordens, com os signatários',
  ],
  mail: ['Mail server: addresses and notices', 'Servidor de e-mail: endereços e avisos'],
  identity: ['Identity provider: sign-ins of users', 'Provedor de identidade: acessos de usuários'],
  store: [
    'Object store: documents, the archive, reports and the lake',
    'Armazenamento: documentos, arquivo, relatórios e base analítica',
  ],
  backups: ['Backup store: the whole database', 'Cópias de segurança: todo o banco de dados'],
  engines: ['Query engine: the lake', 'Motor de consultas: base analítica'],
  publications: [
    'BI databases: copies of lake tables',
    'Bancos de dados de BI: cópias de tabelas da base analítica',
  ],
} as const;

type RecipientKind = keyof typeof recipientKinds;
type ConfiguredKind = Exclude<RecipientKind, 'publications'>;

type Urls = readonly (string | undefined)[];

export type Recipient = { kind: RecipientKind; about: string; hosts: string[] };

/** Only hosts are shown, since a URL may have a secret. Local ports are left out: only `lastro up` knows the sandbox's. */
const recipientAt = (kind: RecipientKind, urls: Urls): Recipient => {
  const hosts = urls.flatMap((url) => URL.parse(url ?? '')?.host.replace(/^(127\.0\.0\.1):\d+$/, '$1') || []);
  return { kind, about: recipientKinds[kind][0], hosts: [...new Set(hosts)].sort() };
};

/** @param partners limits the partner systems to those with these names */
const configuredUrls = (config: Config, partners?: readonly string[]): Record<ConfiguredKind, Urls> => {
  const sandbox = usesSandbox(config) ? 'http://127.0.0.1' : undefined;
  const connected = Object.entries(partnerConnections(config))
    .filter(([name]) => partners?.includes(name) ?? true)
    .flatMap(([, connection]) => [connection?.url, connection?.secondUrl]);

  return {
    partners: [...connected, sandbox],
    receivers: [config.MESSAGES_SQS_URL],
    mail: [config.SMTP_URL ?? sandbox],
    identity: [config.OIDC_ISSUER ?? sandbox],
    store: [config.OBJECT_STORE, ...(config.OBJECT_STORE_REPLICAS ?? [])],
    backups: [config.BACKUP_STORE],
    engines: [config.TRINO_URL],
  };
};

/** The configured recipients, and those that messages went to. */
export const allRecipients = async (db: Db, config: Config): Promise<Recipient[]> => {
  const { rows: delivered } = await db.query<{ url: string }>(
    `SELECT DISTINCT substring(destino FROM '^[^/]*//[^/?#]*') AS url FROM todas_entregas`,
  );
  const urls = configuredUrls(config);
  urls.receivers = [...urls.receivers, ...delivered.map(({ url }) => url)];

  return (Object.keys(urls) as ConfiguredKind[])
    .map((kind) => recipientAt(kind, urls[kind]))
    .filter(({ hosts }) => hosts.length > 0);
};

/** The systems that were sent one person's data, according to their records. The settings only add the hosts. */
export const recipientsOfPerson = (
  {
    currentOrders,
    emails,
  }: { currentOrders: readonly SubjectsOrder[]; emails: readonly { sentAt?: unknown }[] },
  config: Config,
): Recipient[] => {
  const services = currentOrders.flatMap(({ sentTo }) => sentTo);
  const partners = services.filter((name) => name !== 'mail');
  const receivers = currentOrders.flatMap(({ sharedWith }) => sharedWith.map(({ host }) => `any://${host}`));
  const wasMailed = services.includes('mail') || emails.some(({ sentAt }) => sentAt);
  const urls = configuredUrls(config, partners);

  return [
    ...(partners.length > 0 ? [recipientAt('partners', urls.partners)] : []),
    ...(receivers.length > 0 ? [recipientAt('receivers', receivers)] : []),
    ...(wasMailed ? [recipientAt('mail', urls.mail)] : []),
  ];
};

export const publicationRecipients = (publications: readonly PublishedTables[]): Recipient[] => {
  const addresses = publications.flatMap(({ address }) => address ?? []);
  return publications.length > 0 ? [recipientAt('publications', addresses)] : [];
};

export const recipientsSection = (title: string, recipients: readonly Recipient[]): Section => ({
  title,
  columns: [
    ['Destinatário e dados', 0.6],
    ['Endereço', 0.4],
  ],
  rows:
    recipients.length === 0
      ? [['Nenhum registrado', '']]
      : recipients.map(({ kind, hosts }) => [recipientKinds[kind][1], hosts.join(', ') || 'Não registrado']),
});
