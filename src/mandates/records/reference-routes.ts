import { z } from 'zod';
import type { Config } from '../../platform/config.ts';
import type { App } from '../../platform/http/app.ts';
import { mayUseArea } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf } from '../../platform/http/routes.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { requireStaff } from '../access.ts';
import { type Catalog, usualPowers, withBuiltIn } from '../model/reference-data.ts';
import { type Content, sections } from '../model/schema.ts';
import { usesStoredRecords } from '../source/sources.ts';

const operation = operationsOf('mandates');

const listOf = <Schema extends z.ZodType>(record: Schema) =>
  z.array(
    z.object({
      version: z.int().describe('0: built in, and never changed.'),
      record,
      builtIn: record.nullable().describe('Supplies the fields that `record` omits.'),
    }),
  );

const catalogSchema = z.object({
  powers: listOf(sections.powers),
  disabledPowers: z
    .array(sections.powers)
    .optional()
    .describe(
      'Usual powers that wait for a person, because the installation has powers of its own. Store one to enable it.',
    ),
  platforms: listOf(sections.platforms),
  signatureMethods: listOf(sections.signatureMethods),
  canNotify: z.boolean().describe('Whether mail or a partner system can notify signers.'),
});

const nothingStored: Catalog = { powers: [], platforms: [], signatureMethods: [] };
const builtIn = withBuiltIn(nothingStored);

const listKeys = async <K extends keyof Catalog>(db: Db, kind: K) => {
  const { rows } = await db.query<{ key: string; version: number; record: Content<K> }>(
    `SELECT chave AS key, versao AS version, conteudo::json AS record
     FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao) WHERE tipo = $1 ORDER BY chave`,
    [kind],
  );
  const defaults = new Map(builtIn[kind].map((record) => [record.key, record as Content<K>]));
  const inForce = withBuiltIn({ ...nothingStored, [kind]: rows.map(({ record }) => record) })[kind];
  const all = new Map(inForce.map((record) => [record.key, { version: 0, record: record as Content<K> }]));
  for (const { key, ...stored } of rows) all.set(key, stored);
  return [...all].map(([key, item]) => ({ ...item, builtIn: defaults.get(key) ?? null }));
};

const stepSchema = z.object({
  stored: z.string().nullable().describe('The key of one stored record of this kind.'),
  pending: z.string().nullable().describe('The id of a change that proposes one.'),
});

const setupSchema = z.object({
  usesStored: z.boolean().describe('Whether orders read the areas and companies that are stored here.'),
  area: stepSchema,
  company: stepSchema,
});

const readStep = async (db: Db, kind: 'areas' | 'companies'): Promise<z.output<typeof stepSchema>> => {
  const { rows } = await db.query<z.output<typeof stepSchema>>(
    `SELECT (SELECT min(chave) FROM mandatos WHERE tipo = $1) AS stored,
       (SELECT max(alteracao_id) FROM alteracoes_mandato WHERE situacao = 'pending'
          AND EXISTS (SELECT FROM unnest(chaves) c WHERE split_part(c, ' ', 1) = $1)) AS pending`,
    [kind],
  );
  return rows[0] ?? { stored: null, pending: null };
};

/** The names of the stored areas, by id. */
export const readAreaNames = async (db: Db): Promise<Map<string, string>> => {
  const { rows } = await db.query<{ chave: string; nome: string }>(
    "SELECT chave, nome FROM mandatos WHERE tipo = 'areas'",
  );
  return new Map(rows.map(({ chave, nome }) => [chave, nome]));
};

/**
 * Registers the routes for the catalog (powers, platforms, signature methods) and for the setup status of a
 * new installation.
 */
export const addReferenceRoutes = (app: App, { db, config }: { db: Db; config: Config }): void => {
  const power = { version: 1, record: { key: 'sell_property', name: 'Vender imóvel' }, builtIn: null };
  app.get(
    '/v1/mandates/catalog',
    operation('mandates:read', {
      response: {
        200: catalogSchema.meta({
          examples: [{ powers: [power], platforms: [], signatureMethods: [], canNotify: true }],
        }),
      },
      operationId: 'getMandateCatalog',
      summary: 'List the stored and built-in powers, platforms and signature methods',
    }),
    async (request) => {
      requireStaff(principalOf(request));
      const ownsMail = usesStoredRecords({ ...config, MANDATES_FIRST: false }, 'notifications');
      const powers = await listKeys(db, 'powers');
      return {
        powers,
        disabledPowers: usualPowers.filter(({ key }) => powers.every(({ record }) => record.key !== key)),
        platforms: await listKeys(db, 'platforms'),
        signatureMethods: await listKeys(db, 'signatureMethods'),
        canNotify: config.SMTP_URL !== undefined || !ownsMail,
      };
    },
  );
  const [area, company] = [
    { stored: 'JUR01', pending: null },
    { stored: null, pending: null },
  ];
  app.get(
    '/v1/mandates/setup',
    operation('mandates:read', {
      response: { 200: setupSchema.meta({ examples: [{ usesStored: true, area, company }] }) },
      operationId: 'getMandateSetup',
      summary: 'Show whether a first area and a first company are stored or proposed',
      description: 'Needs a token of all areas.',
    }),
    async (request) => {
      requireStaff(principalOf(request));
      if (!mayUseArea(principalOf(request), '*'))
        throw new Problem('forbidden', 'This needs a token of all areas.');
      return {
        usesStored: usesStoredRecords(config, 'parameters') && usesStoredRecords(config, 'powers'),
        area: await readStep(db, 'areas'),
        company: await readStep(db, 'companies'),
      };
    },
  );
};
