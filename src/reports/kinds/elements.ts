import { spellingsOf } from '../../archive/archive.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import type { Each, EachContext } from './kind.ts';

/**
 * Returns SQL for a JSON array's elements as a list. A non-array value gives one element; null or absent
 * gives none.
 */
const listOf = (json: string): string =>
  `CASE coalesce(json_type(${json}), 'NULL') WHEN 'ARRAY' THEN json_extract(${json}, '$[*]') WHEN 'NULL' THEN [] ELSE [CAST(${json} AS JSON)] END`;

const countOf = (json: string): string =>
  `CASE coalesce(json_type(${json}), 'NULL') WHEN 'ARRAY' THEN json_array_length(${json}) WHEN 'NULL' THEN 0 ELSE 1 END`;

/**
 * Expands an order into one report row per element of a JSON array column. In the row's SQL, `e.n` is the
 * element's position, from 1, and `e.item` its JSON.
 */
export const eachElement = (column: string) => (): Each => ({
  list: `list_transform(${listOf(`o.${column}`)}, lambda x, i: {'n': i, 'item': x})`,
  count: countOf(`o.${column}`),
});

/** Returns SQL for a participant's entry in a JSON array that is parallel to `cliente_participante_id`. */
export const participantEntry = (column: string, place = 'e.n'): string =>
  `json_extract(o.${column}, '$[' || (${place} - 1) || ']')`;

const spellings = (id: string): string =>
  `(${Object.values(spellingsOf(id, 'documents')).flat().map(quoteText).join(', ')})`;

const people = ({ participantId }: EachContext): string => {
  const all = `list_transform(o.cliente_participante_id, lambda p, i: {'n': i, 'id': p})`;
  return participantId === undefined
    ? all
    : `list_filter(${all}, lambda person: person.id IN ${spellings(participantId)})`;
};

/**
 * One row per participant, or only for the requested participant. `e.n` is the position in the order's
 * participant list, and `e.id` the client id.
 */
export const eachParticipant = (context: EachContext): Each => ({
  list: people(context),
  count:
    context.participantId === undefined
      ? 'coalesce(len(o.cliente_participante_id), 0)'
      : `coalesce(len(list_filter(o.cliente_participante_id, lambda p: p IN ${spellings(context.participantId)})), 0)`,
});

/**
 * One row per event of a participant. `e.n` and `e.id` identify the participant, `e.evento` counts from 1,
 * and `e.item` is the event's JSON.
 */
export const eachParticipantEvent = (context: EachContext): Each => {
  const log = participantEntry('logs_eventos_participante', 'person.n');
  const events = `list_transform(${listOf(log)}, lambda x, i: {'n': person.n, 'id': person.id, 'evento': i, 'item': x})`;
  return {
    list: `flatten(list_transform(${people(context)}, lambda person: ${events}))`,
    count: `coalesce(list_sum(list_transform(${people(context)}, lambda person: ${countOf(log)})), 0)`,
  };
};
