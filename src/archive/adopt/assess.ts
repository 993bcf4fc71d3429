import { noticeTexts } from '../../shared/notice.ts';
import type { InspectedTable } from '../dynamodb/inspect.ts';
import { eligibilityOf, isKnownStatus, unfitCause } from '../eligibility.ts';
import { canonicalItem, type Item, joinedMark, textOf } from '../items/item.ts';
import { InvalidItemError, type OrderRow, rowOrError } from '../items/row-codec.ts';
import { openAmountFaults } from '../mapping/amount.ts';
import { asOrder, findAttribute, requiredKeys } from '../mapping/as-order.ts';
import { formOf } from '../mapping/dates.ts';
import { deskKeyAttribute, deskKeyIn } from '../mapping/desk-key.ts';
import { joinItems, keyFault, splitOrder } from '../mapping/item-keys.ts';
import { attributeKeys, type TableMapping, usesItemKeys } from '../mapping/mapping.ts';
import { openEmptyKinds, reportRowsOf } from '../mapping/report-rows.ts';
import { valueAt } from '../mapping/values.ts';
import { doubtsOf } from './doubts.ts';
import { overviewOf } from './example.ts';
import { assessIndexes } from './indexes.ts';
import { absentPlaces, participantEntries } from './misfits.ts';
import { nowhere, placesIn } from './places.ts';

const count = (counts: Record<string, number>, name: string): void => {
  counts[name] = (Object.hasOwn(counts, name) ? (counts[name] as number) : 0) + 1;
};

type Sampled = { readonly item: Item; readonly order: Item };

const rowOfOrder = (order: Item | null): OrderRow | undefined => {
  const row = order && rowOrError(order);
  return row === null || row instanceof InvalidItemError ? undefined : row;
};

/** The attributes that no key reads. Of a map with a mapped member, its other members are listed. */
const unmappedOf = (
  items: readonly Item[],
  { key, sortKey, orderId, deskOrderKey, attributes }: TableMapping,
): string[] => {
  const used = [key.name, sortKey?.name, orderId, deskOrderKey, attributes.versao];
  for (const name of attributeKeys.filter((each) => each !== 'versao'))
    used.push(...new Set(items.map((item) => findAttribute(item, attributes, name)?.from)));

  const isEntered = (path: string): boolean => used.some((place) => place?.startsWith(`${path}.`));
  return placesIn(items)
    .filter(({ path }) => !used.includes(path) && !isEntered(path) && path !== joinedMark)
    .filter(
      ({ names }) =>
        names.length === 1 || (isEntered(names.slice(0, -1).join('.')) && !used.includes(names[0])),
    )
    .map(({ path }) => path)
    .sort();
};

/** The order that fills the most report kinds and cells, and the kinds in which no sampled order has any. */
const reportsOf = (orders: readonly Sampled[]) => {
  const empty = openEmptyKinds();
  const examples = orders.flatMap(({ order }) => {
    const row = rowOfOrder(order);
    if (!row) return [];
    empty.add(row);
    return [{ orderId: row.ordem_id, overview: overviewOf(order, row), rows: reportRowsOf(row) }];
  });

  const filledIn = ({ rows, overview }: (typeof examples)[number]): number =>
    Object.values({ ...rows, ...overview }).filter(Boolean).length;
  const [example = null] = examples.sort(
    (one, other) => filledIn(other) - filledIn(one) || (one.orderId < other.orderId ? -1 : 1),
  );
  return { example, emptyKinds: empty.kinds() };
};

/** Whether a run without the mapping would read the same from every sampled order. */
const needsNoMapping = ({ keys }: InspectedTable, orders: readonly Sampled[]): boolean => {
  const reading = (order: Item | null): string =>
    canonicalItem(
      Object.fromEntries(Object.entries(order ?? {}).filter(([name]) => columnKeys.includes(name))),
    );
  return (
    keys.map(({ name, type }) => `${name} ${type}`).join() === 'ordem_id S' &&
    orders.length > 0 &&
    orders.every(({ item, order }) => reading(asOrder(item, undefined)) === reading(order))
  );
};

const columnKeys: readonly string[] = [...attributeKeys.filter((key) => key !== 'versao'), deskKeyAttribute];

const mappingNotes = (
  items: readonly Item[],
  mapping: TableMapping,
  emptyKinds: readonly string[],
): string[] => {
  const { attributes, participant = {}, deskOrderKey } = mapping;
  const entries = participantEntries(items, mapping);
  const absent = [...absentPlaces(attributes, items), ...absentPlaces(participant, entries)];
  const fields = placesIn(entries).map(({ path }) => path);
  const lacksDeskKeys = deskOrderKey && !items.some((item) => deskKeyIn(valueAt(item, deskOrderKey)));

  return [
    ...(mapping.orderId === nowhere
      ? [
          'no attribute looks like the order id; set orderId to its place, or remove it if the partition key is the id',
        ]
      : []),
    ...requiredKeys
      .filter((name) => attributes[name] === nowhere)
      .map(
        (name) =>
          `no attribute matches ${name}; set its path in the mapping, or a constant such as "=CRD01" if it is the same for all orders`,
      ),
    ...(lacksDeskKeys
      ? [`no sampled order has a key such as ord_01M… in ${deskOrderKey}, the place of deskOrderKey`]
      : []),
    ...absent.map(({ name, place }) => `no sampled order has ${place}, the place of ${name}`),
    ...(emptyKinds.length > 0 ? [`no sampled order has rows in ${emptyKinds.join(', ')}`] : []),
    ...(fields.length > 0 && emptyKinds.some((kind) => kind.includes('participant'))
      ? [`the keys under participant can name these fields: ${fields.join(', ')}`]
      : []),
    ...(attributes.data_atualizacao === attributes.data_criacao && attributes.data_criacao !== nowhere
      ? [
          `${attributes.data_criacao} serves as both the creation date and the last-updated date; ages are measured from it`,
        ]
      : []),
  ];
};

const withoutNulls = <Values extends object>(values: Values) =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null)) as {
    [Key in keyof Values]: Exclude<Values[Key], null>;
  };

/** The same mapping without the blanks that its file has for an operator to fill in. */
const withoutBlanks = ({ attributes, participant = {}, statuses, ...rest }: TableMapping) => {
  const { cliente_participante_id = 'cliente_participante_id', ...places } = withoutNulls(participant);
  const hasPlaces = Object.values(participant).some(Boolean);
  return {
    ...rest,
    attributes: withoutNulls(attributes),
    ...(hasPlaces && { participant: { cliente_participante_id, ...places } }),
    statuses: withoutNulls(statuses),
  };
};

/**
 * Predicts what archiving would do with the sampled DynamoDB items under a mapping, and lists what the
 * operator should know or decide first.
 */
export const assessMapping = (
  table: InspectedTable,
  mapping: TableMapping,
  { cutoff, isProposed }: { cutoff: Date; isProposed: boolean },
) => {
  const { attributes } = mapping;
  const statuses: Record<string, number> = {};
  const dates: Record<string, Record<string, number>> = { data_criacao: {}, data_atualizacao: {} };
  const stay: Record<string, number> = {};
  const orders: Sampled[] = [];
  const amounts = openAmountFaults();
  let [due, deletedEarly] = [0, 0];
  const joined = joinItems(table.sample, mapping);
  const others = table.sample.length - joined.flatMap(splitOrder).length;
  if (others > 0) stay['another thing than an order'] = others;
  for (const item of joined) {
    const order = asOrder(item, mapping);
    if (!order) continue;
    orders.push({ item, order });
    amounts.add(order);
    count(statuses, textOf(valueAt(item, attributes.status_ordem)) ?? '');
    for (const [name, forms] of Object.entries(dates)) {
      const text = textOf(valueAt(item, attributes[name as 'data_criacao']));
      count(
        forms,
        text === undefined ? 'absent' : (formOf(text, mapping.version) ?? 'a form that nobody can read'),
      );
    }
    const expires = table.ttl ? Number(textOf(item[table.ttl])) * 1_000 : Number.NaN;
    const age = Date.now() - cutoff.getTime();
    if (expires - Date.parse(textOf(order.data_atualizacao) ?? '') < age) deletedEarly++;
    const reason = reasonToStay(order, cutoff) ?? keyFault(order, mapping) ?? null;
    if (reason === null) due++;
    else count(stay, reason);
  }

  const items = orders.map(({ item }) => item);
  const { example, emptyKinds } = reportsOf(orders);
  const isStandard = mapping.index === undefined && needsNoMapping(table, orders);
  const obstacle =
    !usesItemKeys(mapping) && mapping.sortKey?.value.includes('*') && orders.length === 0
      ? `the sort key ${mapping.sortKey.name} cannot be derived from the order id, so this mapping cannot archive the table`
      : null;
  const wrongUnit = amounts.wrongUnit();
  const notes = [
    ...(isStandard ? ['the table uses the standard attribute names; archive it without a mapping'] : []),
    ...mappingNotes(items, mapping, emptyKinds),
    ...(wrongUnit ? [`a first run would stop, because ${wrongUnit}`] : noticeTexts(amounts.notices())),
    ...(!attributes.versao && !isStandard
      ? ['if an attribute is incremented on every write, map it as versao']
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
    mapping: withoutBlanks(mapping),
    /**
     * For each status in the sample: its number of orders, and the Lastro status that it maps to (`as`).
     * Orders whose `as` is null are not archived.
     */
    statuses: Object.entries(statuses).map(([status, total]) => {
      const as = mapping.statuses[status] ?? status;
      return { status, orders: total, as: isKnownStatus(as) ? as : null };
    }),
    indexes: assessIndexes(table, mapping, items),
    /** The date formats found, with their counts. */
    dates,
    /**
     * The number of sampled orders that would be archived now (`due`), and the number that would be skipped,
     * by reason (`stay`).
     */
    due,
    stay,
    /** The attributes that no key reads. They are archived in the order's metadata. */
    unmapped: unmappedOf(items, mapping),
    /** The keys of a proposed mapping that the operator must check, each with the reason. */
    doubts: isProposed ? doubtsOf(items, mapping) : {},
    /** One sampled order, with its values in the list of orders and its row count in each report kind. */
    example,
    /** Warnings for the operator to review before archiving. */
    notes: obstacle === null ? notes : [obstacle],
    /** Why no order of the table can be archived, whatever its attributes. */
    obstacle,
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
  return dueness === 'due' ? null : unfitCause(order);
};
