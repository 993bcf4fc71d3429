import type { Db, Tx } from '../platform/postgres/pool.ts';
import { isStorableText } from '../shared/storable-text.ts';
import { type PartnerName, partnerNames } from './contract.ts';

/** Stored instead of a CPF or CNPJ for an event without a usable key. It matches every person and company. */
const everyone = '*';

/** Strips punctuation, so that `12.345.678/0001-95` and `12345678000195` are the same company. */
const plain = (document: string): string => document.replaceAll(/[./-]/g, '');

/** Unwraps an event key that is JSON text: a quoted string, or an object with one field. */
const unwrapped = (key: string): string | undefined => {
  if (!/^["{]/.test(key)) return key;
  try {
    const parsed: unknown = JSON.parse(key);
    const [only, ...more] = typeof parsed === 'string' ? [parsed] : Object.values(parsed as object);
    return more.length === 0 && ['string', 'number'].includes(typeof only) ? String(only) : undefined;
  } catch {
    return undefined;
  }
};

/**
 * Returns the CPFs or CNPJs that a change event's key may refer to. An unreadable key could refer to anyone,
 * so it expires all of the partner's earlier responses.
 */
const documentsOf = (key: string | null): string[] => {
  const text = key === null ? undefined : unwrapped(key);
  if (text === undefined || text.length > 200 || text.startsWith('0x') || !isStorableText(text))
    return [everyone];
  const document = plain(text);
  // A CPF or CNPJ that was sent as a number has lost its leading zeros.
  return /^\d+$/.test(text) ? [document, document.padStart(11, '0'), document.padStart(14, '0')] : [document];
};

const isPartner = (name: string): name is PartnerName => partnerNames.some((each) => each === name);

/**
 * If an event stream is named after a partner, records the CPFs and CNPJs in its event keys as changed. That
 * partner's earlier responses about them count as expired from then on. `at` is the database's time.
 */
export const recordChanges = async (
  tx: Tx,
  stream: string,
  keys: readonly (string | null)[],
  at: Date,
): Promise<void> => {
  if (!isPartner(stream) || keys.length === 0) return;
  const documents = [...new Set(keys.flatMap(documentsOf))];
  await tx.query(
    `INSERT INTO mudancas_parceiros (parceiro, documento, alterada_em) SELECT $1, d, $3 FROM unnest($2::text[]) d
     ON CONFLICT (parceiro, documento) DO UPDATE SET alterada_em = excluded.alterada_em`,
    [stream, documents, at],
  );
};

/** Returns the time of a partner's latest change event for any of the documents, or null. */
export const lastChange = async (
  db: Db,
  partner: PartnerName,
  documents: readonly string[],
): Promise<Date | null> => {
  const { rows } = await db.query<{ at: Date | null }>(
    'SELECT max(alterada_em) AS at FROM mudancas_parceiros WHERE parceiro = $1 AND documento = ANY ($2)',
    [partner, [everyone, ...documents.map(plain)]],
  );
  return rows[0]?.at ?? null;
};
