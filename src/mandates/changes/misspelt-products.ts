// A company's restriction for a misspelt product is a doubt. These are the notes about its permissions, about an
// individual's procurações, and about an area whose product the rules spell differently.

import type { Db } from '../../platform/postgres/pool.ts';
import { isAlike } from '../model/doubts/product-doubts.ts';
import { type Entry, type Kind, keyOf } from '../model/schema.ts';
import type { Preview } from './schema.ts';

export type MisspeltProduct = { kind: Kind; key: string; line: number; finding: Preview['findings'][number] };

type Use = { kind: Kind; key: string; line: number; product: string; isRestricting: boolean };

/** Matches the prohibitions, requirements and limits that name `$product`. */
const restrictingPath =
  '$.** ? (@.products[*] == $product && (exists(@.forbid) || exists(@.require) || exists(@.per) || @.prevails == true))';

const storedSql =
  '(SELECT tipo, chave, conteudo FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao))';

/** SQL for each record of `records`, with each product that it names. */
const usesSql = (records: string): string => `(
  SELECT r.*, named #>> '{}' AS product FROM ${records} r,
    jsonb_path_query(conteudo::jsonb, (CASE tipo WHEN 'areas' THEN '$.product' ELSE '$.**.products[*]' END)::jsonpath) named
  WHERE strpos(conteudo, '"product') > 0 AND jsonb_typeof(named) = 'string')`;

const findingOf = ({ kind, product }: Use, alike: string): MisspeltProduct['finding'] => ({
  severity: 'warning',
  code: 'product_similar',
  field: kind === 'areas' ? 'product' : '',
  products: { written: product, alike },
  message:
    kind === 'areas'
      ? `no rule or limit names the product "${product}", and those for "${alike}" do not apply to this area's orders; did you mean "${alike}"?`
      : `no stored area has the product "${product}", and what is written for it does not apply to orders for "${alike}"; did you mean "${alike}"?`,
});

/** @param incoming SQL for the changed records, with the columns of the table `staged` */
const findMisspelt = async (db: Db, incoming: string, values: unknown[]): Promise<MisspeltProduct[]> => {
  // Only a product that the change adds to a record counts, so that two similar products are questioned once.
  // `OFFSET 0` makes PostgreSQL look up each record's stored version, instead of parsing all stored records.
  const { rows: added } = await db.query<Use>(
    `SELECT DISTINCT ON (tipo = 'areas', product) tipo AS kind, chave AS key, linha AS line, product,
       jsonb_path_exists(conteudo::jsonb, '${restrictingPath}', jsonb_build_object('product', product)) AS "isRestricting"
     FROM ${usesSql(incoming)} added
     WHERE NOT EXISTS (SELECT FROM ${usesSql(storedSql)} old
       WHERE (old.tipo, old.chave, old.product) = (added.tipo, added.chave, added.product) OFFSET 0)
     ORDER BY tipo = 'areas', product, linha`,
    values,
  );
  if (added.length === 0) {
    return [];
  }

  const afterChange = `(SELECT tipo, conteudo FROM ${incoming} i UNION ALL SELECT tipo, conteudo FROM ${storedSql} s
    WHERE NOT EXISTS (SELECT FROM ${incoming} i WHERE (i.tipo, i.chave) = (s.tipo, s.chave)))`;
  const productsOf = async (kinds: string): Promise<string[]> => {
    const sql = `SELECT DISTINCT product FROM ${usesSql(afterChange)} uses WHERE tipo IN (${kinds}) ORDER BY 1`;
    return (await db.query<{ product: string }>(sql, values)).rows.map(({ product }) => product);
  };
  const ofAreas = await productsOf("'areas'");
  const ofRules = added.some(({ kind }) => kind === 'areas') ? await productsOf("'companies', 'people'") : [];

  return added.flatMap((use) => {
    const others = use.kind === 'areas' ? ofRules : ofAreas;
    const alike = others.find((other) => isAlike(use.product, other));
    // If the change adds both spellings, the finding about the rule is enough.
    const isRepeated =
      use.kind === 'areas' && added.some(({ kind, product }) => kind !== 'areas' && product === alike);
    const isDoubt = use.kind === 'companies' && use.isRestricting;
    if (alike === undefined || others.includes(use.product) || isRepeated || isDoubt) {
      return [];
    }

    return { kind: use.kind, key: use.key, line: use.line, finding: findingOf(use, alike) };
  });
};

/** Returns the products that these records add to an area or a rule, and that the other side spells slightly differently. */
export const misspeltProducts = async (db: Db, records: readonly Entry[]): Promise<MisspeltProduct[]> => {
  const rows = records.map((record) => ({
    tipo: record.kind,
    chave: keyOf(record),
    conteudo: JSON.stringify(record.content),
    linha: 0,
  }));
  const incoming =
    '(SELECT * FROM json_to_recordset($1) AS (tipo text, chave text, conteudo text, linha int))';

  return rows.some(({ conteudo }) => conteudo.includes('"product'))
    ? findMisspelt(db, incoming, [JSON.stringify(rows)])
    : [];
};

/** Like `misspeltProducts`, for all records of a staged file. */
export const stagedMisspeltProducts = (db: Db): Promise<MisspeltProduct[]> => findMisspelt(db, 'staged', []);
