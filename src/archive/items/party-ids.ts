// The id of a requester or participant is a CPF, a CNPJ or the bank's own customer code. A document that is stored as a
// number has lost its leading zeros. One code in fifty has a document's check digits by chance, so whether digits are
// padded is decided for a whole column, and never for one value.
import { maskCpf } from '../../shared/mask.ts';
import { documentSpellings, plainDocument, readDocument } from '../../shared/written/document.ts';
import type { PartialRow } from './row-codec.ts';

/** What the numeric ids of a column are. Undefined if it has none that tell. */
export type IdKind = 'documents' | 'codes' | undefined;

export type IdKinds = { readonly requester?: IdKind; readonly participant?: IdKind };

export type Parties = Pick<PartialRow, 'cliente_requisitante_id' | 'cliente_participante_id'>;

/** Follows the CPF that a number stands for if it also stands for a CNPJ, as every CPF that begins with 00 does. */
const ambiguousMark = '?';

const withoutZeros = (digits: string): string => digits.replace(/^0+/, '');

/** The valid CPF and CNPJ, in that order, that digits stand for with any number of leading zeros. */
const paddings = (digits: string): string[] => {
  const short = withoutZeros(digits);
  return (['cpf', 'cnpj'] as const).flatMap((kind) => readDocument(short, kind) ?? []);
};

/** An id without punctuation, leading zeros or mark. It is the same for all forms of a document. */
export const bareId = (id: string): string => withoutZeros(plainDocument(id).replace(ambiguousMark, ''));

/** The documents that a numeric id may stand for, whatever its column holds. */
export const possibleDocuments = (id: string): string[] => (readDocument(id) ? [] : paddings(bareId(id)));

const mayBeDocument = /^[\d\s./-]{3,20}$|^\w{2}\.\w{3}\.\w{3}\/\w{4}-\d\d$/;

/**
 * Returns the one form that an id has in the archive: a document with all its digits and no punctuation.
 * @param isNumber whether the item stores the id as a number. Text of a document's length has lost no zeros.
 */
export const archivedId = (id: string, kind: IdKind, isNumber: () => boolean = () => false): string => {
  if (!mayBeDocument.test(id)) {
    return id;
  }

  const whole = readDocument(id);
  const mayLackZeros = whole === undefined || (whole.length === 11 && !whole.startsWith('0'));
  if (kind === 'codes' || !mayLackZeros) {
    return whole ?? id;
  }

  const [first, second] = paddings(plainDocument(id));
  const isAmbiguous = second !== undefined && (whole === undefined || isNumber());
  return isAmbiguous ? `${first}${ambiguousMark}` : (first ?? id);
};

const kindOf = (ids: readonly string[]): IdKind => {
  const fits = [...new Set(ids)].flatMap((id) => {
    if (!mayBeDocument.test(id) && !/^\d+$/.test(id)) {
      return [];
    }
    const readings = readDocument(id) === undefined ? paddings(plainDocument(id)).length : 1;
    return readings > 1 ? [] : [readings === 1];
  });

  if (fits.length === 0) {
    return undefined;
  }
  return fits.filter(Boolean).length * 3 >= fits.length ? 'documents' : 'codes';
};

/** Judges by their check digits what the ids of a sample of orders are. */
export const idKindsOf = (orders: readonly Parties[]): IdKinds => ({
  requester: kindOf(orders.flatMap((order) => order.cliente_requisitante_id ?? [])),
  participant: kindOf(orders.flatMap((order) => order.cliente_participante_id ?? [])),
});

export type Spellings = {
  /** The stored ids that are the client's. */
  readonly certain: readonly string[];
  /** The stored ids that are either the client's, or another's with the other kind of document. */
  readonly ambiguous: readonly string[];
};

/** The forms in which a column may have a client's id, including those of rows that no run has rewritten yet. */
export const spellingsOf = (id: string, kind: IdKind): Spellings => {
  const archived = archivedId(id, kind === 'documents' ? kind : 'codes');
  const certain = [...new Set([id, ...documentSpellings(archived)])];
  if (readDocument(archived) === undefined) {
    return { certain, ambiguous: [] };
  }

  const short = withoutZeros(archived);
  const [cpf, cnpj] = paddings(archived);
  if (cnpj === undefined) {
    return { certain: kind === 'documents' ? [...new Set([...certain, short])] : certain, ambiguous: [] };
  }
  const bare = kind !== 'codes' && short !== cpf ? [short] : [];
  return { certain, ambiguous: [`${cpf}${ambiguousMark}`, ...bare] };
};

/** Matches an id that may be a CPF, and that the usual masks miss once it has lost its zeros. It also works in RE2. */
export const shortCpfPattern = '0\\d{10}\\??|\\d{3,10}';

const shortCpf = new RegExp(`^(?:${shortCpfPattern})$`);
const jsonTokens = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/gs;

/** Masks, in an order's JSON text, the CPFs of its parties that are written without their leading zeros. */
export const maskShortCpfs = (json: string, ids: readonly string[]): string => {
  const shorts = new Set(ids.filter((id) => shortCpf.test(id)).map(bareId));
  const masked = (digits: string): string =>
    shorts.has(withoutZeros(digits)) ? maskCpf(withoutZeros(digits).padStart(11, '0')) : digits;

  return json.replace(jsonTokens, (token) => {
    if (token.startsWith('"')) {
      return token.replace(/(?<=^")\d+(?="$)|\b\d{7,10}\b/g, masked);
    }
    return masked(token) === token ? token : `"${masked(token)}"`;
  });
};
