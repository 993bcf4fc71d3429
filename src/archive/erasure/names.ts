import { plainName } from '../eligibility.ts';
import { type Attributes, type AttributeValue, type Item, mark, textOf } from '../items/item.ts';
import { parsed } from '../mapping/values.ts';
import { parseIdentifier } from './pii-scan.ts';

/** Whether a whole value is the person's id, CPF, e-mail address or phone number. */
export type IsOwn = (text: string) => boolean;

/** Whose an object is, by the identifiers in it. `shared`: it concerns the person, but may describe somebody else. */
type Owner = 'person' | 'shared' | 'other' | 'nobody';

/** Returns the replacement for a text. `isName` says that its attribute is named like a person's name. */
type Change = (text: string, place: { readonly owner: Owner; readonly isName: boolean }) => string;

const nameKey =
  /^((full|first|middle|last|given|family|sur|display|user|signer|recipient)?name|(primeiro|sobre)?nome(completo|social|(d[ao])?(cliente|signatari[ao]|assinante|participante|usuari[ao]))?)$/;

const isNameKey = (key: string): boolean => nameKey.test(plainName(key));

/** Two or more words that begin and end with a capitalised one, unlike the name of an event, such as `sign`. */
const fullName = /^\p{Lu}[\p{L}\p{M}'’.-]*(\s+[\p{L}\p{M}'’.-]+)*\s+\p{Lu}[\p{L}\p{M}'’.-]*$/u;

const wordsOf = (name: string): string[] =>
  name
    .split(/[^\p{L}\p{M}]+/u)
    .map(plainName)
    .filter((word) => word !== '');

const ownerOf = (map: Attributes, isOwn: IsOwn, inherited: Owner): Owner => {
  const texts = Object.entries(map).flatMap(([key, value]) => (isNameKey(key) ? [] : (textOf(value) ?? [])));
  const isPersons = texts.some(isOwn);
  const kinds = texts.map((text) => !isOwn(text) && parseIdentifier(text)?.kind);
  const isOthers = kinds.includes('cpf') || kinds.includes('email');

  if (isPersons) return isOthers && !isOwn(textOf(map.cliente_participante_id) ?? '') ? 'shared' : 'person';
  if (isOthers || map.cliente_participante_id) return 'other';
  return inherited;
};

const unchanging = [mark, 'ordem_id', 'area_id', 'status_ordem'];

/** Applies `change` to every text of an order. What it leaves alone is returned itself; changed JSON text becomes a map. */
const changeTexts = (order: Item, isOwn: IsOwn, change: Change): Item => {
  const inMap = (map: Attributes, owner: Owner): Attributes => {
    const entries = Object.entries(map).map(([key, value]): [string, AttributeValue] => [
      key,
      unchanging.includes(key) ? value : inValue(value, owner, key),
    ]);
    return entries.every(([key, value]) => value === map[key]) ? map : Object.fromEntries(entries);
  };

  const inValue = (stored: AttributeValue, owner: Owner, key: string): AttributeValue => {
    const value = parsed(stored);
    const inText = (text: string): string => change(text, { owner, isName: isNameKey(key) });
    if ('M' in value) {
      // A participant's metadata describes them. Any other object inside theirs may be their company or a document.
      const inherited = owner === 'person' && key !== 'metadados' ? 'shared' : owner;
      const M = inMap(value.M, ownerOf(value.M, isOwn, inherited));
      return M === value.M ? stored : { M };
    }
    if ('L' in value) {
      const L = value.L.map((each) => inValue(each, owner, key));
      return L.every((each, at) => each === value.L[at]) ? stored : { L };
    }
    if ('SS' in value) {
      const texts = value.SS.map(inText);
      return texts.every((each, at) => each === value.SS[at]) ? stored : { SS: [...new Set(texts)] };
    }
    if (!('S' in value)) return stored;

    const S = inText(value.S);
    return S === value.S ? stored : { S };
  };

  return inMap(order, 'nobody');
};

/** The full names in the objects of an order that hold the person's identifiers, and nobody else's. */
export const namesIn = (order: Item, isOwn: IsOwn): string[] => {
  const names = new Set<string>();
  changeTexts(order, isOwn, (text, { owner, isName }) => {
    if (isName && owner === 'person' && fullName.test(text.trim())) names.add(text);
    return text;
  });
  return [...names];
};

/** Matches a name in decomposed text, whatever its case, accents and separators. */
const patternOf = (name: string): RegExp => {
  const words = wordsOf(name).map((word) => [...word].map((letter) => `${letter}\\p{M}*`).join(''));
  return new RegExp(`(?<![\\p{L}\\p{M}])${words.join("[\\s_'’.-]+")}(?![\\p{L}\\p{M}])`, 'giu');
};

/**
 * Replaces the person's full names throughout an order, and parts of them in the name attributes of their objects.
 * The name beside somebody else's CPF or e-mail address stays, since that is a namesake.
 * @param known the names that the person has in other orders
 */
export const withoutNames = (
  order: Item,
  { isOwn, known, replacement }: { isOwn: IsOwn; known: readonly string[]; replacement: string },
): Item => {
  const names = [...new Set([...known, ...namesIn(order, isOwn)])].sort((a, b) => b.length - a.length);
  if (names.length === 0) return order;
  const patterns = names.map(patternOf);
  const words = new Set(names.flatMap(wordsOf));
  const isPart = (text: string): boolean => {
    const own = wordsOf(text).filter((word) => word.length > 2);
    return own.length > 0 && own.every((word) => words.has(word));
  };

  return changeTexts(order, isOwn, (text, { owner, isName }) => {
    if (isName && owner === 'other') return text;
    if (isName && owner !== 'nobody' && isPart(text)) return replacement;
    // An e-mail address that spells the name is replaced whole, or is somebody else's.
    if (parseIdentifier(text)) return text;

    const decomposed = text.normalize('NFD');
    const cleaned = patterns.reduce((left, pattern) => left.replace(pattern, replacement), decomposed);
    return cleaned === decomposed ? text : cleaned.normalize('NFC');
  });
};
