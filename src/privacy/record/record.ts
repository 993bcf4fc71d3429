import type { Pool } from 'pg';
import {
  configuredPolicies,
  governedTables,
  openConfiguredLake,
  type PersonalColumn,
} from '../../lake/lake.ts';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { readCatalogue, treatments } from '../../platform/privacy/catalogue.ts';
import { readRetention } from '../../platform/privacy/retention.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { withPeriods } from '../wording.ts';

type Deps = { readonly config: Config; readonly db: Pool };

/** The consórcio's tables are in a database of their own, or beside Lastro's. */
const usesConsorcio = async ({ config, db }: Deps): Promise<boolean> =>
  config.CONSORCIO_URL !== undefined ||
  (await db.query("SELECT FROM pg_namespace WHERE nspname = 'consorcio'")).rowCount === 1;

const activitiesOf = (config: Config, hasConsorcio: boolean) =>
  readCatalogue()
    .filter(({ name }) => name !== 'consorcio' || hasConsorcio)
    .map(({ tables, external, store, pt: _, ...activity }) => ({
      ...activity,
      retention: withPeriods(activity.retention, config),
      columns: [
        ...Object.entries(tables).flatMap(([table, declared]) =>
          treatments.flatMap((erasure) => declared[erasure].map((column) => ({ table, column, erasure }))),
        ),
        ...Object.entries(external).flatMap(([table, columns]) =>
          columns.map((column) => ({ table, column, erasure: 'kept' as const })),
        ),
      ],
      store: store.filter(({ erasure }) => erasure !== 'plain'),
    }))
    .filter(({ columns, store }) => columns.length + store.length > 0);

const columnOf = (column: string, { shown, erase, retain, ground }: PersonalColumn) => ({
  column,
  shown,
  erase: erase ?? null,
  retention: retain ? `${plainCount(retain.days, 'day')} after ${retain.from}` : null,
  retain: retain ?? null,
  ground: ground ?? null,
});

const lakeTablesOf = async ({ config, db: pool }: Deps) => {
  const policies = await configuredPolicies(config, pool);
  const tables = await withOpened(openConfiguredLake({ config, pool }), ({ lake }) =>
    governedTables(lake, policies),
  );

  return tables
    .filter(({ policy }) => policy.personal.size > 0 || policy.isRaw)
    .map(({ name, policy }) => ({
      table: name,
      about: policy.closed ?? policy.about,
      readers: typeof policy.readers === 'string' ? policy.readers : policy.readers.areas.join(', '),
      purposes: policy.purposes.map((purpose) => policies.purposes[purpose] ?? purpose),
      columns: [...policy.personal].map(([column, declared]) => columnOf(column, declared)),
    }));
};

/** The kinds of system that receive personal data, and what each gets: in English, then in Portuguese. */
export const recipientKinds = {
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
} as const;

type RecipientKind = keyof typeof recipientKinds;

/** The configured recipients, and those that messages went to. Only hosts are shown, since a URL may have a secret. */
const recipientsOf = async ({ config, db }: Deps) => {
  const { rows: delivered } = await db.query<{ url: string }>(
    `SELECT DISTINCT substring(destino FROM '^[^/]*//[^/?#]*') AS url FROM todas_entregas`,
  );
  const urls: Record<RecipientKind, readonly (string | undefined)[]> = {
    partners: [config.PARTNERS_URL, config.PARTNERS_SECOND_URL],
    receivers: [config.MESSAGES_SQS_URL, ...delivered.map(({ url }) => url)],
    mail: [config.SMTP_URL],
    identity: [config.OIDC_ISSUER],
    store: [config.OBJECT_STORE, ...(config.OBJECT_STORE_REPLICAS ?? [])],
    backups: [config.BACKUP_STORE],
    engines: [config.TRINO_URL],
  };

  return (Object.keys(urls) as RecipientKind[]).flatMap((kind) => {
    const hosts = new Set(urls[kind].flatMap((url) => URL.parse(url ?? '')?.host || []));
    return hosts.size > 0 ? [{ kind, about: recipientKinds[kind][0], hosts: [...hosts].sort() }] : [];
  });
};

/** Collects the record of processing activities (LGPD, art. 37), with the periods and recipients of this installation. */
export const readProcessingRecord = async (deps: Deps) => ({
  controller: deps.config.BANK_NAME,
  activities: activitiesOf(deps.config, await usesConsorcio(deps)),
  areas: await readRetention(deps.db),
  recipients: await recipientsOf(deps),
  lake: await lakeTablesOf(deps),
});

export type ProcessingRecord = Awaited<ReturnType<typeof readProcessingRecord>>;
