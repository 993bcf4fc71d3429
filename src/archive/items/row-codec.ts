import { isStorableText } from '../../shared/storable-text.ts';
import { instantOf } from './instant.ts';
import { type Attributes, type AttributeValue, type Item, setAttribute, textOf } from './item.ts';
import { decodeValue, encodeMembers, encodeValue } from './json-codec.ts';

/**
 * The columns of an archived order that come from its DynamoDB item; see `archivedOrdersDefinition`. Null
 * means that there is no value.
 */
export type OrderRow = {
  readonly ordem_id: string;
  readonly area_id: string;
  readonly contrato_id: string | null;
  readonly cliente_requisitante_id: string;
  readonly cliente_participante_id: readonly string[] | null;
  readonly data_criacao: Date;
  readonly status_ordem: string;
  readonly regras_ordem: string | null;
  readonly metadados_ordem: string | null;
  readonly notificacoes_ordem: string | null;
  readonly logs_eventos_ordem: string | null;
  readonly metadados_participante: string | null;
  readonly logs_eventos_participante: string | null;
  readonly versao: bigint | null;
};

/** An item that the table of archived orders cannot hold. It stays in place and is reported. */
export class InvalidItemError extends Error {
  /** The standard name of the attribute that is missing or invalid. */
  readonly attribute: string;

  constructor(attribute: string, message: string) {
    super(message);
    this.attribute = attribute;
    this.name = 'InvalidItemError';
  }
}

const others = '_atributos';

/** Attributes that have a column of their own. All others go to `_atributos`. */
const modelled = new Set([
  'ordem_id',
  'area_id',
  'contrato_id',
  'cliente_requisitante_id',
  'participantes',
  'data_criacao',
  'status_ordem',
  'regras',
  'metadados',
  'notificacoes',
  'logs_eventos',
  'versao',
]);

/**
 * Converts an item to a row losslessly. A value that its column cannot hold exactly, such as an unexpected
 * type or timestamp format, is also stored in `_atributos`, from where `itemOf` restores it.
 * @throws InvalidItemError if a required attribute is missing or invalid
 */
export const rowOf = (item: Item): OrderRow => {
  const kept: Record<string, AttributeValue> = {};
  for (const name of Object.keys(item))
    if (!modelled.has(name)) setAttribute(kept, name, item[name] as AttributeValue);
  const required = (name: string): string => {
    const text = isText(item[name]) ? textOf(item[name]) : undefined;
    if (text === undefined)
      throw new InvalidItemError(name, `expected text in ${name}, found ${foundIn(item[name])}`);
    if (!isStorableText(text))
      throw new InvalidItemError(name, `${name} has a character that PostgreSQL cannot store`);
    return text;
  };
  const keep = (name: string): null => {
    const value = item[name];
    if (value !== undefined) setAttribute(kept, name, value);
    return null;
  };
  const created = required('data_criacao');
  const at = instantOf(created);
  if (at === undefined)
    throw new InvalidItemError('data_criacao', 'data_criacao is not an ISO 8601 timestamp');
  if (at.toISOString() !== created) keep('data_criacao');
  const parties = participantColumns(item.participantes);
  if (!parties.exact) keep('participantes');
  // Compute the contract and version columns before the metadata is encoded, since they may add to `kept`,
  // the attributes that are stored inside the metadata column.
  const contract = columnText(item.contrato_id) ?? null;
  if (contract === null || !isText(item.contrato_id)) keep('contrato_id');
  const version = versionOf(item.versao) ?? keep('versao');
  const json = (name: string): string | null => (item[name] === undefined ? null : encodeValue(item[name]));
  return {
    ordem_id: required('ordem_id'),
    area_id: required('area_id'),
    contrato_id: contract,
    cliente_requisitante_id: required('cliente_requisitante_id'),
    cliente_participante_id: parties.ids,
    data_criacao: at,
    status_ordem: required('status_ordem'),
    regras_ordem: json('regras'),
    metadados_ordem: encodeMetadata(item.metadados, kept),
    notificacoes_ordem: json('notificacoes'),
    logs_eventos_ordem: json('logs_eventos'),
    metadados_participante: parties.metadata,
    logs_eventos_participante: parties.logs,
    versao: version,
  };
};

/** Converts a DynamoDB item to an archive row, or returns the reason why the archive table cannot hold it. */
export const rowOrError = (item: Item): OrderRow | InvalidItemError => {
  try {
    return rowOf(item);
  } catch (error) {
    if (error instanceof InvalidItemError) return error;
    throw error;
  }
};

/** The columns by which orders are selected. In an item that `rowOf` refuses, any of them may be null. */
export type PartialRow = {
  readonly [Name in
    | 'ordem_id'
    | 'area_id'
    | 'contrato_id'
    | 'cliente_requisitante_id'
    | 'cliente_participante_id'
    | 'data_criacao'
    | 'status_ordem']: OrderRow[Name] | null;
};

/** The ids of an item's requester and participants. */
export const partiesOf = ({ cliente_requisitante_id, participantes }: Item) => {
  const participants = participantes ? idsIn(participantes) : [];
  return {
    cliente_requisitante_id: columnText(cliente_requisitante_id) ?? null,
    cliente_participante_id: participants.length > 0 ? participants : null,
  };
};

/** Reads what can be read of an item that `rowOf` refuses. */
export const partialRowOf = (item: Item): PartialRow => ({
  ordem_id: columnText(item.ordem_id) ?? null,
  area_id: columnText(item.area_id) ?? null,
  contrato_id: columnText(item.contrato_id) ?? null,
  ...partiesOf(item),
  data_criacao: instantOf(textOf(item.data_criacao) ?? '') ?? null,
  status_ordem: columnText(item.status_ordem) ?? null,
});

const isText = (value: AttributeValue | undefined): boolean => value !== undefined && 'S' in value;

const foundIn = (value: AttributeValue | undefined): string =>
  value === undefined ? 'no such attribute' : `type ${Object.keys(value).join()}`;

const columnText = (value: AttributeValue | undefined): string | undefined => {
  const text = textOf(value);
  return text !== undefined && isStorableText(text) ? text : undefined;
};

const versionOf = (value: AttributeValue | undefined): bigint | undefined => {
  if (value === undefined || !('N' in value) || !/^(?:0|-?[1-9]\d{0,17})$/.test(value.N)) return undefined;
  return BigInt(value.N);
};

/**
 * Encodes a metadata column: the members of `metadados`, plus `_atributos` for attributes that no column
 * holds exactly. Metadata that is not a map, is empty, or has a conflicting key goes inside `_atributos`, so
 * that decoding is unambiguous.
 */
const encodeMetadata = (
  metadata: AttributeValue | undefined,
  kept: Record<string, AttributeValue>,
): string | null => {
  const names = metadata !== undefined && 'M' in metadata ? Object.keys(metadata.M) : [];
  const isPlain = metadata !== undefined && 'M' in metadata && names.length > 0 && !names.includes(others);
  const lone = names.length === 1 && names[0]?.startsWith('$') === true;
  if (metadata !== undefined && (!isPlain || lone)) kept.metadados = metadata;
  const own = isPlain && !lone && 'M' in metadata ? encodeMembers(metadata.M, names) : '';
  if (Object.keys(kept).length === 0) return own === '' ? null : `{${own}}`;
  return `{${own}${own === '' ? '' : ','}"${others}":${encodeValue({ M: kept })}}`;
};

type Metadata = { readonly metadata?: AttributeValue; readonly kept: Attributes };

/**
 * The inverse of `encodeMetadata`: splits a metadata column's value into the `metadados` attribute and the
 * extra attributes stored under `_atributos`.
 */
const splitMetadata = (value: AttributeValue): Metadata => {
  if (!('M' in value)) throw new Error('a metadata column is corrupt: expected an object');
  const own: Record<string, AttributeValue> = {};
  let kept: Attributes = {};
  for (const name of Object.keys(value.M)) {
    const member = value.M[name] as AttributeValue;
    if (name !== others) setAttribute(own, name, member);
    else if ('M' in member) kept = member.M;
    else throw new Error(`a metadata column is corrupt: expected an object in ${others}`);
  }
  return Object.keys(own).length > 0 ? { metadata: { M: own }, kept } : { kept };
};

type ParticipantColumns = {
  readonly ids: string[] | null;
  readonly metadata: string | null;
  readonly logs: string | null;
  /**
   * Whether the three participant columns (`ids`, `metadata`, `logs`) can reproduce the order's
   * `participantes` attribute exactly.
   */
  readonly exact: boolean;
};

/**
 * Extracts participant ids from any representation. A participant may be a bare id or a map with an id,
 * inside a list, a set or a map keyed by role.
 */
const idsIn = (value: AttributeValue): string[] => {
  if ('L' in value) return value.L.flatMap(idsIn);
  if ('M' in value) {
    const { cliente_participante_id: id } = value.M;
    if (id !== undefined) return idsIn(id);
    return Object.values(value.M).flatMap((each) => ('M' in each ? idsIn(each) : []));
  }
  const texts = 'SS' in value ? value.SS : 'NS' in value ? value.NS : [textOf(value)];
  return texts.filter((text) => text !== undefined && isStorableText(text)) as string[];
};

const participantColumns = (participants: AttributeValue | undefined): ParticipantColumns => {
  if (participants === undefined) return { ids: null, metadata: null, logs: null, exact: true };
  const list = 'L' in participants ? participants.L : [];
  const ids = list.flatMap((each) => {
    const id = 'M' in each ? each.M.cliente_participante_id : undefined;
    return isText(id) ? (columnText(id) ?? []) : [];
  });
  const exact = 'L' in participants && ids.length === list.length;
  if (!exact) {
    const found = [...new Set(idsIn(participants))];
    return { ids: found.length > 0 ? found : null, metadata: null, logs: null, exact };
  }
  const metadata: string[] = [];
  const logs: string[] = [];
  for (const each of list) {
    const map = 'M' in each ? each.M : {};
    const kept: Record<string, AttributeValue> = {};
    for (const name of Object.keys(map)) {
      if (name === 'cliente_participante_id' || name === 'metadados') continue;
      // In the column of participants' logs, null means "absent", so an explicit DynamoDB NULL is stored with
      // the participant's extra attributes (`_atributos`) instead.
      if (name === 'logs_eventos' && !('NULL' in (map[name] as AttributeValue))) continue;
      setAttribute(kept, name, map[name] as AttributeValue);
    }
    logs.push(
      map.logs_eventos !== undefined && !('NULL' in map.logs_eventos)
        ? encodeValue(map.logs_eventos)
        : 'null',
    );
    metadata.push(encodeMetadata(map.metadados, kept) ?? 'null');
  }
  return { ids, metadata: `[${metadata.join(',')}]`, logs: `[${logs.join(',')}]`, exact };
};

const decodeParticipants = (row: OrderRow): AttributeValue | undefined => {
  const {
    cliente_participante_id: ids,
    metadados_participante: metadata,
    logs_eventos_participante: logs,
  } = row;
  if (ids === null || metadata === null || logs === null) return undefined;
  const metadataOf = splitList(metadata);
  const logsOf = decodeValue(logs);
  if (!('L' in logsOf) || metadataOf.length !== ids.length || logsOf.L.length !== ids.length) {
    throw new Error('the participant columns are corrupt: their lists differ in length');
  }
  return {
    L: ids.map((id, at) => {
      const map: Record<string, AttributeValue> = {};
      map.cliente_participante_id = { S: id };
      const { metadata: own, kept } = metadataOf[at] ?? { kept: {} };
      if (own !== undefined) map.metadados = own;
      const events = logsOf.L[at];
      if (events !== undefined && !('NULL' in events)) map.logs_eventos = events;
      for (const name of Object.keys(kept)) setAttribute(map, name, kept[name] as AttributeValue);
      return { M: map };
    }),
  };
};

const splitList = (text: string): Metadata[] => {
  const value = decodeValue(text);
  if (!('L' in value)) throw new Error('a participant column is corrupt: expected a list');
  return value.L.map((each) => ('NULL' in each ? { kept: {} } : splitMetadata(each)));
};

/** Rebuilds the original item from a row. @throws Error if the columns are corrupt */
export const itemOf = (row: OrderRow): Item => {
  const item: Record<string, AttributeValue> = {};
  const put = (name: string, value: AttributeValue | undefined): void => {
    if (value !== undefined) setAttribute(item, name, value);
  };
  const text = (value: string | null): AttributeValue | undefined =>
    value === null ? undefined : { S: value };
  const json = (value: string | null): AttributeValue | undefined =>
    value === null ? undefined : decodeValue(value);
  put('ordem_id', text(row.ordem_id));
  put('area_id', text(row.area_id));
  put('contrato_id', text(row.contrato_id));
  put('cliente_requisitante_id', text(row.cliente_requisitante_id));
  put('participantes', decodeParticipants(row));
  put('data_criacao', text(row.data_criacao.toISOString()));
  put('status_ordem', text(row.status_ordem));
  put('regras', json(row.regras_ordem));
  put('notificacoes', json(row.notificacoes_ordem));
  put('logs_eventos', json(row.logs_eventos_ordem));
  put('versao', row.versao === null ? undefined : { N: String(row.versao) });
  const { metadata, kept }: Metadata =
    row.metadados_ordem === null ? { kept: {} } : splitMetadata(decodeValue(row.metadados_ordem));
  put('metadados', metadata);
  for (const name of Object.keys(kept)) setAttribute(item, name, kept[name] as AttributeValue);
  return item;
};
