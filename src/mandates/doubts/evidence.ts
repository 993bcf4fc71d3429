import { hash } from 'node:crypto';
import { type Db, prepared } from '../../platform/postgres/pool.ts';
import { erasureReason } from '../../shared/wording/erased-seat.ts';
import { type Edit, type EditedVersion, editsIn } from '../model/doubts/edits.ts';
import type { Versioned } from '../model/holdings.ts';
import { readHoldings, readOwnOrHeadOffice } from '../store/records.ts';
import type { Party } from './open-doubts.ts';

/** Reads what the doubts about a record depend on beside its content: its earlier versions, and the areas' products. */

/** How a version that is not stored yet, which has the number 0, would be stored. */
export type Pending = {
  at: Date;
  isCorrection?: boolean | undefined;
  /** The version that it follows. By default, the current one. */
  basedOn?: number | undefined;
  /** The areas' products once it is stored. By default, the stored ones. */
  products?: readonly string[] | undefined;
};

const versionsSql = prepared(
  'mandates.edited-versions',
  `SELECT conteudo::json AS content, vigente_desde AS "storedAt",
     correcao OR coalesce(starts_with(motivo, '${erasureReason} '), false) AS "isExempt"
   FROM versoes_mandato WHERE tipo = 'companies' AND chave = $1 AND versao <= coalesce($2, versao) ORDER BY versao`,
);

const readVersions = async (db: Db, cnpj: string, last: number | undefined): Promise<EditedVersion[]> =>
  last === 0 ? [] : (await db.query<EditedVersion>(versionsSql([cnpj, last ?? null]))).rows;

const maxRemembered = 20_000;

/** The edits of recently read versions. A restore can reuse a version's number, so the key has the content too. */
const recent = new WeakMap<Db, Map<string, Edit[]>>();

const readEdits = async (db: Db, { content, version }: Versioned, pending: Pending): Promise<Edit[]> => {
  if (version === 1) return [];
  if (version === 0) {
    const proposed = { content, storedAt: pending.at, isExempt: pending.isCorrection ?? false };
    return editsIn([...(await readVersions(db, content.cnpj, pending.basedOn)), proposed]);
  }

  const known = recent.get(db) ?? new Map<string, Edit[]>();
  recent.set(db, known);
  const key = hash('sha256', `${version} ${JSON.stringify(content)}`, 'base64');
  const edits = known.get(key) ?? editsIn(await readVersions(db, content.cnpj, version));

  if (known.size >= maxRemembered) known.clear();
  known.set(key, edits);
  return edits;
};

const productsSql = prepared(
  'mandates.products',
  `SELECT chave AS area, conteudo::json ->> 'product' AS product FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
   WHERE tipo = 'areas' AND strpos(conteudo, '"product"') > 0 ORDER BY chave`,
);

/** Returns the areas' products, with these areas in place of the stored ones. */
export const readProducts = async (
  db: Db,
  changed: readonly { id: string; product?: string | undefined }[] = [],
): Promise<string[]> => {
  const { rows } = await db.query<{ area: string; product: string | null }>(productsSql([]));
  const unchanged = rows.filter(({ area }) => !changed.some(({ id }) => id === area));
  return [...new Set([...unchanged, ...changed].flatMap(({ product }) => product ?? []))].sort();
};

const namesProducts = ({ content: { rules = [], people = [] } }: Versioned): boolean =>
  [...rules, ...people.flatMap(({ limits = [] }) => limits)].some(({ products }) => products);

/** Adds the evidence to one record. It reads nothing for a first version that names no product. */
export const withEvidence = async (db: Db, record: Versioned, pending: Pending): Promise<Versioned> => {
  const edits = await readEdits(db, record, pending);
  const products = namesProducts(record) ? (pending.products ?? (await readProducts(db))) : [];

  return edits.length + products.length > 0 ? { ...record, evidence: { edits, products } } : record;
};

/** Reads the records that decide for a company, each with its evidence. Null if it has none. */
export const readParty = async (
  db: Db,
  cnpj: string,
  readRecord: (cnpj: string) => Promise<Versioned | null>,
  pendingOf: (cnpj: string) => Pending,
): Promise<Party | null> => {
  const read = async (key: string): Promise<Versioned | null> => {
    const record = await readRecord(key);
    return record && withEvidence(db, record, pendingOf(key));
  };

  const own = await readOwnOrHeadOffice(cnpj, read);
  return own && { own, holdings: await readHoldings(own, read) };
};
