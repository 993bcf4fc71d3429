import { hash, randomBytes } from 'node:crypto';

type Detail = Record<string, unknown>;

/** The free-text members of an audit entry's detail. */
const freeText = new Set(['purpose', 'reason', 'why', 'sql', 'query', 'hold']);

/**
 * Splits an audit detail into a sealed part and free text that is stored separately. The sealed part holds
 * the text's hash.
 */
export const splitDetail = (detail: Detail): { sealed: Detail; text?: { sha256: string; json: string } } => {
  const { free, fixed = [] } = Object.groupBy(Object.entries(detail), ([key, value]) =>
    freeText.has(key) && typeof value === 'string' ? 'free' : 'fixed',
  );
  if (!free) return { sealed: detail };
  const json = JSON.stringify({ ...Object.fromEntries(free), salt: randomBytes(16).toString('hex') });
  const sha256 = hash('sha256', json);
  return { sealed: { ...Object.fromEntries(fixed), textSha256: sha256 }, text: { sha256, json } };
};

/**
 * SQL that selects, as JSON, the free text of the audit row aliased as `alias`. The result is null if the row
 * has no free text, or the text was erased or changed.
 */
export const auditTextSql = (alias: string): string =>
  `(SELECT x.texto FROM textos_auditoria x
    WHERE x.hash_sha256 = substring(${alias}.detalhe FROM '"textSha256":"([0-9a-f]{64})"')
      AND x.hash_sha256 = encode(sha256(convert_to(x.texto, 'UTF8')), 'hex'))`;

/**
 * Reassembles an audit entry's detail from its sealed part and its text. If the text is gone, `textSha256`
 * remains instead.
 */
export const joinDetail = (sealed: string, text: string | null): Detail => {
  if (text === null) return JSON.parse(sealed) as Detail;
  const { textSha256: _, salt: __, ...detail } = { ...JSON.parse(sealed), ...JSON.parse(text) } as Detail;
  return detail;
};
