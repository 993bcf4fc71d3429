import { plainName } from '../eligibility.ts';
import type { Item } from '../items/item.ts';
import type { AttributeKey, TableMapping } from '../mapping/mapping.ts';
import { customerDoubt, participantDoubt } from './ids.ts';
import { attributeGuesses } from './names.ts';
import { fitOf, nowhere, placesIn, valuesAt } from './places.ts';

type Doubts = Partial<Record<AttributeKey | 'cliente_participante_id' | 'relatedItems', string>>;

/** The keys whose values a receipt states. */
const permanent = ['area_id', 'data_criacao'] as const;
const correctable = [
  'data_atualizacao',
  'status_ordem',
  'contrato_id',
  'valor_centavos',
  'valor_reais',
  'nome_requisitante',
  'ato',
] as const;

/** Says which keys of a proposed mapping rest on weak evidence, or were left for the operator to choose. */
export const doubtsOf = (
  items: readonly Item[],
  { attributes, participant, sortKey, relatedItems = {} }: TableMapping,
): Doubts => {
  const places = placesIn(items);
  const fitsBelow = (key: keyof typeof attributeGuesses, fit: number): boolean =>
    places.some((place) => place.path === attributes[key] && fitOf(place, key, attributeGuesses[key]) < fit);
  const candidates = (key: keyof typeof attributeGuesses): string =>
    places
      .filter(({ names }) => attributeGuesses[key].otherName?.test(plainName(names.at(-1) ?? '')))
      .map(({ path }) => path)
      .join(' or ');

  const doubts: Doubts = {};
  const isFinal = 'it cannot be corrected after archiving';
  for (const key of permanent) if (fitsBelow(key, 3)) doubts[key] = `a guess; ${isFinal}`;
  for (const key of correctable) if (fitsBelow(key, 2)) doubts[key] = 'a guess from part of the name';

  const { cliente_requisitante_id: customer, participantes, metadados_participante } = attributes;
  const lists = valuesAt(items, participantes ?? metadados_participante);
  const ofCustomer = customer === nowhere ? undefined : customerDoubt(items, customer);
  const ofParticipant = participantDoubt(lists, participant?.cliente_participante_id);
  if (ofCustomer) doubts.cliente_requisitante_id = ofCustomer;
  if (ofParticipant) doubts.cliente_participante_id = ofParticipant;

  const [areas, amounts] = [candidates('area_id'), candidates('valor_reais')];
  if (attributes.area_id === nowhere && areas) doubts.area_id = `perhaps ${areas}; ${isFinal}`;
  if (!attributes.valor_centavos && !attributes.valor_reais && amounts)
    doubts.valor_reais = `the values of ${amounts} do not show a unit; map it as valor_reais or as valor_centavos`;

  const related = Object.values(relatedItems).map((prefix) => JSON.stringify(prefix));
  if (related.length > 0)
    doubts.relatedItems = `items whose ${sortKey?.name} starts with ${related.join(' or ')} are deleted with their order`;
  return doubts;
};
