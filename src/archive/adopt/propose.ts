import type { InspectedTable } from '../dynamodb/inspect.ts';
import { type Item, textOf } from '../dynamodb/item.ts';
import { asOrder, formOf, type TableMapping, valueAt } from '../dynamodb/mapping.ts';
import { eligibilityOf, isKnownStatus } from '../eligibility.ts';
import { InvalidItemError, rowOrError } from '../table/row-codec.ts';

type Attribute = keyof TableMapping['attributes'];

/**
 * Patterns of common attribute names in Portuguese and English, matched without case, accents or separators.
 */
const knownNames: Readonly<Record<Exclude<Attribute, 'versao'>, RegExp>> = {
  area_id:
    /^(id)?(area|produto|product|department|departamento|unidade|businessunit|tenant)(id|code|sigla)?$/,
  cliente_requisitante_id:
    /^(id)?(cliente|client|customer)?(requisitante|solicitante|requester|cliente|client|customer|owner)(id)?$/,
  contrato_id: /^(id)?(contrato|contract|agreement)(id|number|numero)?$/,
  data_criacao:
    /^(data|dt|dh)?(de)?(criacao|criad[ao]em|createdat|created|createdon|creationdate|createddate)$/,
  data_atualizacao:
    /^(data|dt|dh)?(de|ultima)?(atualizacao|atualizad[ao]em|updatedat|updated|updatedon|modifiedat|lastmodified|lastupdate|lastupdatedat)$/,
  status_ordem: /^(status|situacao|state|estado)(ordem|order|pedido)?$|^(ordem|order|pedido)(status|state)$/,
  participantes: /^(participantes|participants|signers|signatarios|assinantes|parties|partes)(ids)?$/,
  regras: /^(regras|rules)$/,
  metadados: /^(metadados|metadata)$/,
  notificacoes: /^(notificacoes|notifications)$/,
  logs_eventos: /^(logs?eventos?|eventos|events|historico|history)$/,
};

const required: readonly Attribute[] = [
  'area_id',
  'cliente_requisitante_id',
  'data_criacao',
  'data_atualizacao',
  'status_ordem',
];

const participantNames = {
  cliente_participante_id:
    /^(id)?(cliente|client|customer)?(participante|participant|signer|cliente|client|customer|pessoa|person)?(id)$/,
  papel: /^(papel|role)$/,
  metadados: /^(metadados|metadata)$/,
  logs_eventos: /^(logs?eventos?|eventos|events|historico|history)$/,
};

/**
 * Patterns of common status values. They match whole words, so that `incomplete` is not mistaken for a final
 * status.
 */
const knownStatuses: Readonly<Record<string, RegExp>> = {
  concluida:
    /^(concluid[ao]|complete|completed|done|finished|finalizad[ao]|signed|assinad[ao]|closed|encerrad[ao])$/,
  cancelada: /^(cancelad[ao]|cancell?ed)$/,
  expirada: /^(expirad[ao]|expired|vencid[ao])$/,
  recusada: /^(recusad[ao]|rejected|refused|declined|negad[ao])$/,
  rascunho: /^(rascunho|draft|new|nov[ao]|created|criad[ao])$/,
  em_assinatura: /^(emassinatura|signing|inprogress|emandamento|processing)$/,
  pendente: /^(pendente|pending|waiting|aguardando|open|abert[ao])$/,
};

const plain = (name: string): string =>
  name
    .normalize('NFD')
    .replace(/[^\p{L}\p{N}]/gu, '')
    .toLowerCase();

type Kind = { readonly prefix: string; readonly sort: string | null; readonly items: Item[] };

const count = (counts: Record<string, number>, name: string): void => {
  counts[name] = (Object.hasOwn(counts, name) ? (counts[name] as number) : 0) + 1;
};

/** Groups the sampled items by key pattern, such as `ORDER#` with `METADATA`, or `ORDER#` with `SIGNER#*`. */
const kindsOf = ({ keys: [key, sortKey], sample }: InspectedTable): Kind[] => {
  const kinds = new Map<string, Kind>();
  for (const item of sample) {
    const text = textOf(item[key?.name ?? '']) ?? '';
    const prefix = /^[^\d#|:/]+[#|:/]/.exec(text)?.[0] ?? '';
    const id = text.slice(prefix.length);
    const found = sortKey && (textOf(item[sortKey.name]) ?? '');
    const sort =
      found === undefined
        ? null
        : found.includes(id)
          ? found.replaceAll(id, '{id}')
          : found.replace(/(?<=[#|:/]).*|.*\d.*/, '*');
    const kind = kinds.get(`${prefix}\n${sort}`) ?? { prefix, sort, items: [] };
    kind.items.push(item);
    kinds.set(`${prefix}\n${sort}`, kind);
  }
  return [...kinds.values()];
};

/**
 * Finds the path of an attribute that matches the name or pattern. Prefers the exact name, then top-level
 * over nested paths, then the most frequent.
 */
const placeOf = (items: readonly Item[], name: string, pattern: RegExp): string | undefined => {
  const places: Record<string, number> = {};
  for (const item of items) {
    for (const [top, value] of Object.entries(item)) {
      if (top === name || pattern.test(plain(top))) count(places, top);
      for (const inner of 'M' in value ? Object.keys(value.M) : [])
        if (pattern.test(plain(top + inner)) || (pattern.test(plain(inner)) && !/^id$/i.test(inner)))
          count(places, `${top}.${inner}`);
    }
  }
  const rank = (place: string): number => (place === name ? 2 : place.includes('.') ? 0 : 1);
  const [best] = Object.entries(places).sort(
    ([one, ones], [other, others]) => rank(other) - rank(one) || others - ones,
  );
  return best?.[0];
};

const attributesOf = (items: readonly Item[]): Partial<Record<Attribute, string>> =>
  Object.fromEntries(
    Object.entries(knownNames).flatMap(([name, pattern]) => {
      const place = placeOf(items, name, pattern);
      return place === undefined ? [] : [[name, place]];
    }),
  );

const participantOf = (items: readonly Item[], place: string | undefined): TableMapping['participant'] => {
  const entries = items.flatMap((item) => {
    const value = place === undefined ? undefined : valueAt(item, place);
    const list = value === undefined ? [] : 'L' in value ? value.L : [value];
    return list.flatMap((each) => ('M' in each ? [each.M] : []));
  });
  const { cliente_participante_id, ...more } = Object.fromEntries(
    Object.entries(participantNames).map(([name, pattern]) => [name, placeOf(entries, name, pattern)]),
  );
  return cliente_participante_id === undefined ? undefined : { cliente_participante_id, ...more };
};

const statusesOf = (items: readonly Item[], place: string): Record<string, string> => {
  const found = new Set(items.flatMap((item) => textOf(valueAt(item, place)) ?? []));
  return Object.fromEntries(
    [...found].flatMap((status) => {
      const [as] = Object.entries(knownStatuses).find(([, words]) => words.test(plain(status))) ?? [];
      return as === undefined ? [] : [[status, as]];
    }),
  );
};

/**
 * Placeholder path for a DynamoDB attribute that was not found. A mapping that contains it is valid, but
 * archives no orders.
 */
const nowhere = '?';

/**
 * Guesses how a DynamoDB table's attributes map to order fields. An operator should review the mapping before
 * use.
 */
export const proposeMapping = (table: InspectedTable): TableMapping => {
  const [key, sortKey] = table.keys;
  const kinds = kindsOf(table).map((kind) => ({ ...kind, found: attributesOf(kind.items) }));
  const requiredIn = ({ found }: (typeof kinds)[number]): number =>
    required.filter((name) => found[name]).length;
  const [orders] = kinds.sort(
    (one, other) => requiredIn(other) - requiredIn(one) || other.items.length - one.items.length,
  );
  const { items = [], found = {}, prefix = '', sort = null } = orders ?? {};
  const { area_id = nowhere, cliente_requisitante_id = nowhere, status_ordem = nowhere, ...others } = found;
  const {
    data_criacao = others.data_atualizacao ?? nowhere,
    data_atualizacao = data_criacao,
    ...more
  } = others;
  return {
    key: { name: key?.name ?? '', type: key?.type === 'N' ? 'N' : 'S', prefix },
    sortKey: sortKey && { name: sortKey.name, value: sort ?? '' },
    attributes: { area_id, cliente_requisitante_id, data_criacao, data_atualizacao, status_ordem, ...more },
    participant: participantOf(items, more.participantes),
    statuses: statusesOf(items, status_ordem),
    timeZone: 'America/Sao_Paulo',
  };
};

/**
 * Predicts what archiving would do with the sampled DynamoDB items under a mapping, and lists what the
 * operator should know or decide first.
 */
export const assessMapping = (table: InspectedTable, mapping: TableMapping, cutoff: Date) => {
  const { attributes } = mapping;
  const statuses: Record<string, number> = {};
  const dates: Record<string, Record<string, number>> = { data_criacao: {}, data_atualizacao: {} };
  const stay: Record<string, number> = {};
  let [due, deletedEarly] = [0, 0];
  for (const item of table.sample) {
    const order = asOrder(item, mapping);
    if (!order) {
      count(stay, 'another thing than an order');
      continue;
    }
    count(statuses, textOf(valueAt(item, attributes.status_ordem)) ?? '');
    for (const [name, forms] of Object.entries(dates)) {
      const text = textOf(valueAt(item, attributes[name as 'data_criacao']));
      count(forms, text === undefined ? 'absent' : (formOf(text) ?? 'a form that nobody can read'));
    }
    const expires = table.ttl ? Number(textOf(item[table.ttl])) * 1_000 : Number.NaN;
    const age = Date.now() - cutoff.getTime();
    if (expires - Date.parse(textOf(order.data_atualizacao) ?? '') < age) deletedEarly++;
    const reason = reasonToStay(order, cutoff);
    if (reason === null) due++;
    else count(stay, reason);
  }
  const isContract =
    table.keys.map(({ name, type }) => `${name} ${type}`).join() === 'ordem_id S' &&
    Object.entries(attributes).every(([name, place]) => name === place);
  const missing = required.filter((name) => attributes[name] === nowhere);
  const notes = [
    ...(isContract ? ['the table uses the standard attribute names; archive it without a mapping'] : []),
    ...missing.map(
      (name) =>
        `no attribute matches ${name}; set its path in the mapping, or a constant such as "=CRD01" if it is the same for all orders`,
    ),
    ...(attributes.data_atualizacao === attributes.data_criacao
      ? ['no last-updated date was found; ages are measured from the creation date']
      : []),
    ...(attributes.versao === undefined && !isContract
      ? ['if an attribute is incremented on every write, map it as versao']
      : []),
    ...(mapping.sortKey?.value.includes('*')
      ? [
          `the sort key ${mapping.sortKey.name} cannot be derived from the order id, so this table cannot be archived`,
        ]
      : []),
    ...(stay['another thing than an order']
      ? ['items that are not orders stay in the table, even if they belong to a deleted order']
      : []),
    ...(table.ttl === undefined ? ['could not determine whether TTL is enabled on the table'] : []),
    ...(deletedEarly > 0
      ? [
          `DynamoDB TTL (${table.ttl}) deletes ${deletedEarly} of these orders before they are old enough to be archived`,
        ]
      : []),
  ];
  return {
    table: table.name,
    items: table.items,
    sample: table.sample.length,
    mapping,
    /**
     * For each status in the sample: its number of orders, and the Lastro status that it maps to (`as`).
     * Orders whose `as` is null are not archived.
     */
    statuses: Object.entries(statuses).map(([status, orders]) => {
      const as = mapping.statuses[status] ?? status;
      return { status, orders, as: isKnownStatus(as) ? as : null };
    }),
    /** The date formats found, with their counts. */
    dates,
    /**
     * The number of sampled orders that would be archived now (`due`), and the number that would be skipped,
     * by reason (`stay`).
     */
    due,
    stay,
    /** Warnings for the operator to review before archiving. */
    notes,
  };
};

export type Adoption = ReturnType<typeof assessMapping>;

const reasonToStay = (order: Item, cutoff: Date): string | null => {
  const dueness = eligibilityOf(order, cutoff);
  if (dueness === 'open') return 'in an open status';
  if (dueness === 'young') return 'too young';
  if (dueness === 'unknown') return 'in a status that is neither final nor open';
  const row = rowOrError(order);
  if (row instanceof InvalidItemError) return row.message;
  return dueness === 'due' ? null : 'without a status or a date of the last update that can be read';
};
