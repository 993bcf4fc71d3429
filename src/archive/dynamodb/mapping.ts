import { z } from 'zod';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { readTextFile } from '../../platform/files/text-file.ts';
import { instantOf } from '../table/row-codec.ts';
import { type Attributes, type AttributeValue, type Item, mark, setAttribute, textOf } from './item.ts';

/** The source of a value: an attribute name, a path into maps (`cliente.id`), or a constant (`=CRD01`). */
const place = z.string().min(1);

/**
 * Maps the items of a DynamoDB table with a non-standard schema to standard orders. `lastro archive adopt`
 * generates this mapping.
 */
const mappingShape = z.strictObject({
  /** The partition key. In a single-table design, `prefix` precedes the order id, as in `ORDER#`. */
  key: z.strictObject({ name: z.string(), type: z.enum(['S', 'N']), prefix: z.string().default('') }),
  /**
   * The sort key, if the table has one. `value` is the sort key of an order's item, such as `METADATA` or
   * `ORDER#{id}`, where `{id}` stands for the order id.
   */
  sortKey: z.strictObject({ name: z.string(), value: z.string() }).optional(),
  attributes: z.strictObject({
    area_id: place,
    cliente_requisitante_id: place,
    data_criacao: place,
    data_atualizacao: place,
    status_ordem: place,
    contrato_id: place.optional(),
    participantes: place.optional(),
    regras: place.optional(),
    metadados: place.optional(),
    notificacoes: place.optional(),
    logs_eventos: place.optional(),
    /** The attribute that holds the order's version counter. Map it only if every write increments it. */
    versao: place.optional(),
  }),
  /** Where each standard attribute is found within an entry of the order's list of participants. */
  participant: z
    .strictObject({
      cliente_participante_id: place,
      papel: place.optional(),
      metadados: place.optional(),
      logs_eventos: place.optional(),
    })
    .optional(),
  /** Maps the table's status values to the standard ones. */
  statuses: z.record(z.string(), z.string()).default({}),
  /** The time zone assumed for dates that have no offset. */
  timeZone: z
    .string()
    .refine(
      (zone) => Intl.supportedValuesOf('timeZone').includes(zone) || zone === 'UTC',
      'expected a time zone',
    )
    .default('America/Sao_Paulo'),
});

export type TableMapping = z.output<typeof mappingShape>;

/** Reads a mapping file. @throws ExpectedError if it is unreadable or invalid */
export const readMapping = async (path: string): Promise<TableMapping> => {
  try {
    return mappingShape.parse(JSON.parse(await readTextFile(path)));
  } catch (error) {
    const words = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
    throw new ExpectedError(
      `${path}: invalid mapping; generate one with \`lastro archive adopt TABLE --out FILE\`: ${words.replaceAll('\n', ' ')}`,
    );
  }
};

/** Builds the DynamoDB primary key for an order id. */
export const keyOf = ({ key, sortKey }: TableMapping, orderId: string): Item => {
  const text = `${key.prefix}${orderId}`;
  return {
    [key.name]: key.type === 'S' ? { S: text } : { N: text },
    ...(sortKey ? { [sortKey.name]: { S: sortValueOf(sortKey, orderId) } } : {}),
  };
};

const sortValueOf = ({ value }: { readonly value: string }, orderId: string): string =>
  // A replacer function keeps `replaceAll` from treating `$&` in an order id as a replacement pattern.
  value.replaceAll('{id}', () => orderId);

/**
 * Attributes whose values the table mapping converts to standard strings or timestamps. If the original value
 * differs in type or format, it is kept too.
 */
const converted = new Set([
  'ordem_id',
  'area_id',
  'contrato_id',
  'cliente_requisitante_id',
  'cliente_participante_id',
  'data_criacao',
  'data_atualizacao',
  'status_ordem',
]);

/** Attribute names reserved by the archive. An unrelated attribute with such a name is renamed. */
const orderNames = ['ordem_id', ...Object.keys(mappingShape.shape.attributes.shape)];
const participantNames = ['cliente_participante_id', 'papel', 'metadados', 'logs_eventos'];

/**
 * Maps an item to a standard order, or returns null if it is not an order. The result records its own
 * renames, so `storedItem` can reverse them even if the mapping has changed since.
 */
export const asOrder = (item: Item, mapping: TableMapping): Item | null => {
  const { key, sortKey, participant, statuses, timeZone } = mapping;
  const keyText = textOf(item[key.name]);
  if (!keyText?.startsWith(key.prefix)) return null;
  const orderId = keyText.slice(key.prefix.length);
  if (sortKey && textOf(item[sortKey.name]) !== sortValueOf(sortKey, orderId)) return null;
  const convert = (name: string, text: string): string => {
    if (name === 'ordem_id') return orderId;
    if (name === 'status_ordem') return Object.hasOwn(statuses, text) ? (statuses[text] as string) : text;
    return name.startsWith('data_') ? (instantText(text, timeZone) ?? text) : text;
  };
  const places = { ordem_id: key.name, ...mapping.attributes };
  const order = renamed(item, { places, names: orderNames, convert });
  if (order.participantes === undefined || !participant) return order;
  const entry = (value: AttributeValue): AttributeValue =>
    'M' in value ? { M: renamed(value.M, { places: participant, names: participantNames, convert }) } : value;
  const { participantes: all } = order;
  return {
    [mark]: markOf({}, []),
    ...order,
    participantes: 'L' in all ? { L: all.L.map(entry) } : entry(all),
  };
};

const markOf = (names: Attributes, added: readonly string[]): AttributeValue => ({
  M: { nomes: { M: names }, novos: { L: added.map((name) => ({ S: name })) } },
});

type Renaming = {
  /** The source path of each standard attribute. */
  readonly places: Readonly<Record<string, string | undefined>>;
  readonly names: readonly string[];
  readonly convert: (name: string, text: string) => string;
};

/**
 * Gives a DynamoDB map the standard attribute names. Converted and nested values are added as new attributes;
 * the others are only renamed. Renames and additions are recorded in the `_original` attribute.
 */
const renamed = (map: Attributes, { places, names, convert }: Renaming): Attributes => {
  const moved = new Map<string, string>();
  const result: Record<string, AttributeValue> = {};
  for (const [name, from] of Object.entries(places)) {
    const value = from === undefined ? undefined : valueAt(map, from);
    if (from === undefined || value === undefined) continue;
    const text = converted.has(name) ? textOf(value) : undefined;
    const wanted: AttributeValue = text === undefined ? value : { S: convert(name, text) };
    const isSame = wanted === value || ('S' in wanted && 'S' in value && wanted.S === value.S);
    if (isSame && Object.hasOwn(map, from) && !moved.has(from)) moved.set(from, name);
    else result[name] = wanted;
  }
  const added = Object.keys(result);
  const former: Record<string, AttributeValue> = {};
  const isTaken = (name: string): boolean =>
    name === mark || names.includes(name) || Object.hasOwn(result, name) || Object.hasOwn(map, name);
  for (const name of Object.keys(map)) {
    let target = moved.get(name) ?? name;
    if (!moved.has(name) && (name === mark || names.includes(name))) while (isTaken(target)) target += '_';
    setAttribute(result, target, map[name] as AttributeValue);
    if (target !== name) setAttribute(former, target, { S: name });
  }
  if (added.length > 0 || Object.keys(former).length > 0) result[mark] = markOf(former, added);
  return result;
};

/**
 * Resolves a mapping path: as a literal attribute name, else as a `=constant`, else as a dotted path into
 * maps.
 */
export const valueAt = (map: Attributes, path: string): AttributeValue | undefined => {
  if (Object.hasOwn(map, path)) return map[path];
  if (path.startsWith('=')) return { S: path.slice(1) };
  const [first = '', ...deeper] = path.split('.');
  const value = Object.hasOwn(map, first) ? map[first] : undefined;
  return value !== undefined && 'M' in value && deeper.length > 0
    ? valueAt(value.M, deeper.join('.'))
    : undefined;
};

/** The supported timestamp formats other than ISO 8601, each with its pattern and parser. */
const forms: readonly (readonly [
  name: string,
  shape: RegExp,
  read: (found: string[], zone: string) => number,
])[] = [
  ['seconds since 1970', /^(\d{9,10})$/, ([seconds]) => Number(seconds) * 1_000],
  ['milliseconds since 1970', /^(\d{12,13})$/, ([milliseconds]) => Number(milliseconds)],
  [
    'a date without a time zone',
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?))?$/,
    ([date, time = '00:00'], zone) => localInstant(`${date}T${time}`, zone),
  ],
  [
    'day/month/year',
    /^(\d\d)\/(\d\d)\/(\d{4})(?:,? (\d\d:\d\d(?::\d\d)?))?$/,
    ([day, month, year, time = '00:00'], zone) => localInstant(`${year}-${month}-${day}T${time}`, zone),
  ],
];

/** Returns the name of a timestamp's format, or undefined if it is not supported. */
export const formOf = (text: string): string | undefined =>
  instantOf(text) ? 'ISO 8601' : forms.find(([, shape]) => shape.test(text))?.[0];

/** Converts a timestamp in any supported format to ISO 8601. ISO 8601 input is returned unchanged. */
const instantText = (text: string, timeZone: string): string | undefined => {
  if (instantOf(text)) return text;
  for (const [, shape, read] of forms) {
    const found = shape.exec(text);
    const at = found ? read(found.slice(1), timeZone) : Number.NaN;
    if (!Number.isNaN(at)) return new Date(at).toISOString();
  }
  return undefined;
};

const clocks = new Map<string, Intl.DateTimeFormat>();

/**
 * Returns the wall-clock time in a zone, as if it were UTC. The Swedish locale formats dates like ISO 8601.
 */
const clockIn = (timeZone: string, at: number): number => {
  const clock =
    clocks.get(timeZone) ??
    new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  clocks.set(timeZone, clock);
  return Date.parse(`${clock.format(at).replace(' ', 'T')}Z`);
};

/** Converts a wall-clock time in a zone to epoch milliseconds. */
const localInstant = (text: string, timeZone: string): number => {
  const shown = Date.parse(`${text}Z`);
  // Reject a day that the month does not have, which would roll over into the next month.
  if (Number.isNaN(shown) || !new Date(shown).toISOString().startsWith(text.slice(0, 10))) return Number.NaN;
  const offsetAt = (at: number): number => clockIn(timeZone, at) - Math.floor(at / 1_000) * 1_000;
  // Near a daylight saving change, try the UTC offsets before and after the change. If the clocks skipped
  // this time, neither fits, and the offset before the change is used.
  const offsets = [shown - 86_400_000, shown + 86_400_000].map(offsetAt);
  const right = offsets.find((offset) => offsetAt(shown - offset) === offset);
  return shown - (right ?? (offsets[0] as number));
};
