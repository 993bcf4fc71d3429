/** Finds fields by their usual names in a response's envelope: everything around its list of records. */

export type Member = { readonly path: string; readonly name: string; readonly value: unknown };

/** Whether a name or value begins with a day or a month, as those of a series do. */
export const isDated = (text: unknown): boolean =>
  typeof text === 'string' && /^\d{4}-\d\d(-\d\d|$)/.test(text);

/** Lists the members of a JSON object with their paths, outermost first, without descending into arrays or a series. */
export const membersOf = (json: unknown, above = '', depth = 3): Member[] => {
  if (typeof json !== 'object' || json === null || Array.isArray(json) || depth === 0) return [];
  const own = Object.entries(json)
    .filter(([name]) => !isDated(name))
    .map(([name, value]) => ({ path: `${above}${name}`, name, value }));
  return [...own, ...own.flatMap(({ path, value }) => membersOf(value, `${path}.`, depth - 1))];
};

/** Whether a field or parameter has one of these names, ignoring case and punctuation. */
export const isNamed = (name: string, names: RegExp): boolean =>
  names.test(name.toLowerCase().replaceAll(/[^a-z]/g, ''));

/** The first member with one of these names that holds a whole number of at least `min`, also as text. */
export const counter = (
  members: readonly Member[],
  names: RegExp,
  min = 0,
): (Member & { readonly value: number }) | undefined => {
  const isCount = (value: unknown): boolean =>
    typeof value !== 'object' && /^\d+$/.test(String(value)) && Number(value) >= min;
  const found = members.find(({ name, value }) => isNamed(name, names) && isCount(value));
  return found && { ...found, value: Number(found.value) };
};

/** Names that can only mean the number of records in the whole list. A plain `total` may be a sum of money. */
export const totalNames =
  /^((quantidade)?total(de)?(count|elements|elementos|entries|items|itens|records|registros|results|resultados|rows)|odatacount|numfound)$/;

/** `totalNames`, and the other ways to join "total" or "count" with a word for records. */
export const recordCountNames =
  /^((quantidade|qtde?|numero|num)?total(de|of)?(count|elements?|elementos?|entries|items?|itens|records?|registros?|results?|resultados?|rows?|hits|size)(count)?|(records?|items?|results?|rows?)(total|count)|odatacount|numfound)$/;

export const pageCountNames =
  /^((total|num|numberof)?pages|(total)?pagecount|lastpage|(quantidade|qtde?|numero)?total(de)?paginas?|(quantidade|qtde?|numero)(de)?paginas)$/;

export const sizeNames =
  /^(limite?|size|top|rows|(items)?perpage|pagesize|maxresults|tamanho(da)?(pagina)?|itens|(itens|registros)?porpagina)$/;

export const hasMoreNames = /^(hasmore|hasnext(page)?|temmais|temproximapagina)$/;

const lastPageNames = /^((is)?last(page)?|endofstream)$/;

/** Zendesk's exports link to a next page even from their last, which only this flag tells apart. */
export const endOfStream = 'end_of_stream';

/** Whether a member says that another page follows. Unlike `hasMoreNames`, such a flag may be absent from the last page. */
export const isMoreFlag = ({ name, value }: Member): boolean =>
  value === true
    ? isNamed(name, hasMoreNames) ||
      isNamed(name, /^(exceededtransferlimit|(is)?truncated|(has)?more(results|records|items|data)?)$/)
    : value === false && isNamed(name, lastPageNames);

/** Whether a member says that no page follows. */
export const isLastFlag = ({ name, value }: Member): boolean =>
  typeof value === 'boolean' && isNamed(name, value ? lastPageNames : hasMoreNames);

/** Response headers that may hold the next page's cursor. */
export const cursorHeaders = /(^|-)(next-?(page|(page-?)?token)|(next-?)?cursor|continuation(-?token)?)$/;
