import { parse } from 'lossless-json';
import { z } from 'zod';
import { ExpectedError } from '../../platform/errors.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import type { Item } from '../items/item.ts';

/** The source of a value: an attribute name, a path (`cliente.id`, `campos.0.valor`), or a constant (`=CRD01`). */
const place = z.string().min(1);

/** Without a place, the attribute that has the key's own name is read. */
const optionalPlace = place.nullish();

/** The archive's columns whose attribute has another standard name. Both are attribute names and mapping keys. */
export const columnNames = {
  participantes: 'cliente_participante_id',
  regras: 'regras_ordem',
  metadados: 'metadados_ordem',
  notificacoes: 'notificacoes_ordem',
  logs_eventos: 'logs_eventos_ordem',
} as const;

const attributesShape = z.strictObject({
  area_id: place,
  cliente_requisitante_id: place,
  data_criacao: place,
  data_atualizacao: place,
  status_ordem: place,
  contrato_id: optionalPlace,
  /** The amount, under the key of its unit. */
  valor_centavos: optionalPlace,
  valor_reais: optionalPlace,
  /** The requesting company's name, and what is signed. */
  nome_requisitante: optionalPlace,
  ato: optionalPlace,
  /** Why the order ended unsigned. Customers read it in their reports. A refusal and a cancellation may each have a place. */
  motivo_encerramento: z.union([place, z.array(place).min(1)]).nullish(),
  participantes: optionalPlace,
  regras: optionalPlace,
  metadados: optionalPlace,
  notificacoes: optionalPlace,
  logs_eventos: optionalPlace,
  /** The participants' metadata and events, if the order lists them apart from its participants. */
  metadados_participante: optionalPlace,
  logs_eventos_participante: optionalPlace,
  /** The order's version counter. It is read only if mapped, since every write must increment it. */
  versao: optionalPlace,
});

export const attributeKeys = attributesShape.keyof().options;
export type AttributeKey = (typeof attributeKeys)[number];

/** Where each standard attribute is found within an entry of the order's list of participants. */
const participantShape = z.strictObject({
  cliente_participante_id: optionalPlace,
  nome: optionalPlace,
  papel: optionalPlace,
  /** Shows whether the participant signed: the date of the signature, a status or a flag. */
  assinou: optionalPlace,
  metadados: optionalPlace,
  logs_eventos: optionalPlace,
});

export const participantKeys = participantShape.keyof().options;
export type ParticipantPlaces = z.output<typeof participantShape>;

const withStandardKeys = (attributes: unknown): unknown => {
  if (typeof attributes !== 'object' || attributes === null) return attributes;

  const standard: Record<string, unknown> = { ...attributes };
  for (const [key, column] of Object.entries(columnNames)) {
    if (!Object.hasOwn(standard, column) || standard[key]) continue;
    standard[key] = standard[column];
    delete standard[column];
  }
  return standard;
};

/**
 * Maps the items of a DynamoDB table with a non-standard schema to standard orders. `lastro archive adopt`
 * generates this mapping.
 */
const mappingShape = z.strictObject({
  /**
   * Version 2 reads more date formats, and required attributes inside JSON text and lists. Version 3 also deletes and
   * restores each item by its own key, which need not follow from the order id. Default: 1.
   */
  version: z.literal([1, 2, 3]).optional(),
  /** The partition key. In a single-table design, `prefix` precedes the order id, as in `ORDER#`. */
  key: z.strictObject({ name: z.string(), type: z.enum(['S', 'N']), prefix: z.string().default('') }),
  /**
   * The sort key, if the table has one. `value` is the sort key of an order's item, such as `METADATA` or
   * `ORDER#{id}`, where `{id}` stands for the order id. From version 3, `*` stands for a part that varies.
   */
  sortKey: z
    .strictObject({ name: z.string(), type: z.enum(['S', 'N']).optional(), value: z.string() })
    .optional(),
  /** The place of the order id, if the partition key does not hold it. */
  orderId: place.optional(),
  /** The place of the key of the desk order that decided this order's quorum. Reports show the two as one. */
  deskOrderKey: place.optional(),
  /** The other items of an order, in its partition: a name for each kind, and the start of its sort keys. */
  relatedItems: z.record(z.string().regex(/^[\p{L}\p{N}_-]+$/u), z.string()).optional(),
  /** The secondary index in which a run finds the due orders. Without one, it scans the table. */
  index: z.string().min(1).optional(),
  attributes: z
    .preprocess(withStandardKeys, attributesShape)
    .refine(
      ({ valor_centavos, valor_reais }) => !(valor_centavos && valor_reais),
      'map the amount as valor_centavos or as valor_reais, not both',
    ),
  participant: participantShape.optional(),
  /** Maps the table's status values to the standard ones. Null marks one that is still to be decided. */
  statuses: z.record(z.string(), z.string().nullable()).default({}),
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

/** The part of a mapping that says which items are an order's. */
export type TableKey = Pick<TableMapping, 'version' | 'key' | 'sortKey' | 'orderId' | 'relatedItems'>;

/** Whether items are deleted and restored by their own keys, instead of a key that is computed from the order id. */
export const usesItemKeys = (mapping: TableKey | undefined): boolean => mapping?.version === 3;

const checkedMapping = mappingShape
  .refine(
    (mapping) => usesItemKeys(mapping) || !(mapping.orderId || mapping.relatedItems || mapping.sortKey?.type),
    'orderId, relatedItems and sortKey.type need "version": 3',
  )
  .refine(
    ({ relatedItems, sortKey }) => !relatedItems || (sortKey !== undefined && sortKey.type !== 'N'),
    'relatedItems needs a sort key of type S',
  )
  .refine(
    ({ relatedItems = {}, orderId }) =>
      orderId === undefined ||
      Object.values(relatedItems).every((prefix) => /\{(id|sortKey)\}[#|]/.test(prefix)),
    'with orderId, a partition has several orders, so each value of relatedItems must contain {id}# or {sortKey}#',
  );

/** Stands for the value of a key that the file gives different values. */
const conflict = Symbol('conflict');

const conflictsIn = (value: unknown, path: readonly string[] = []): string[] => {
  if (value === conflict) {
    return [path.join('.')];
  }
  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  return members.flatMap(([name, member]) => conflictsIn(member, [...path, name]));
};

const parseMappingFile = async (path: string): Promise<{ mapping: TableMapping; repeated: string[] }> => {
  try {
    const text = await readTextFile(path);
    const mapping = checkedMapping.parse(JSON.parse(text));

    // The parser calls this only if the two values differ.
    return { mapping, repeated: conflictsIn(parse(text, null, { onDuplicateKey: () => conflict })) };
  } catch (error) {
    const words = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
    const keys = words.includes('Unrecognized key')
      ? `. The keys of attributes are ${attributeKeys.join(', ')}; those of participant are ${participantKeys.join(', ')}`
      : '';
    throw new ExpectedError(
      `${path}: invalid mapping; generate one with \`lastro archive adopt TABLE --out FILE\`: ${words.replaceAll('\n', ' ')}${keys}`,
    );
  }
};

/** Reads a mapping file once, since it may be a pipe. @throws ExpectedError if it is unreadable or invalid */
export const readMapping = async (path: string): Promise<TableMapping> => {
  const { mapping, repeated } = await parseMappingFile(path);
  if (repeated.length > 0) {
    throw new ExpectedError(
      `${path}: ${repeated.join(', ')} is given twice, with different values; remove one`,
    );
  }
  return mapping;
};

/** Builds the DynamoDB primary key for an order id. */
export const keyOf = ({ key, sortKey }: TableKey, orderId: string): Item => {
  const text = `${key.prefix}${orderId}`;
  return {
    [key.name]: key.type === 'S' ? { S: text } : { N: text },
    ...(sortKey ? { [sortKey.name]: { S: sortValueOf(sortKey, orderId) } } : {}),
  };
};

export const sortValueOf = ({ value }: { readonly value: string }, orderId: string): string =>
  // A replacer function keeps `replaceAll` from treating `$&` in an order id as a replacement pattern.
  value.replaceAll('{id}', () => orderId);
