/**
 * Finds erased people in API records and stream events, and computes the fingerprints (`Identities`) that recognise a
 * record if it arrives again.
 */

import { isRecord, jsonText, parseExact } from '../../../../platform/columns/json.ts';
import { formatTableName } from '../../../iceberg/catalog.ts';
import { logFields } from '../../../iceberg/governance.ts';
import type { Policies } from '../../../iceberg/policy-schema.ts';
import type { Lake } from '../../../iceberg/table.ts';
import { findTable, listTables } from '../../../iceberg/tables.ts';
import { findReadableTable } from '../../../iceberg/unreadable.ts';
import { rawColumns } from '../../../layouts/layouts.ts';
import { stableContent } from '../parties.ts';
import { editResponse, type Response, subjectText, textAt } from '../responses.ts';
import { isLink, type Subject } from '../subjects.ts';
import {
  type Holder,
  hasOneOwner,
  identitiesOf,
  type People,
  peopleAt,
  type RecordShape,
  recordKeyOf,
  shapeOf,
  type Values,
} from './identity.ts';

type Slice = Response['slice'];

export const pathOf = ({ subjects, layout }: RecordShape, column: string): string =>
  subjects.find((each) => each.column === column)?.field ?? layout.fields?.[column] ?? column;

export const columnText = (
  shape: RecordShape,
  column: string,
  record: unknown,
  slice: Slice,
): string | null => {
  const parameter = shape.layout.slices?.[column];
  return parameter === undefined ? textAt(record, pathOf(shape, column)) : textAt(slice, parameter);
};

const contentOf = (record: unknown): Values =>
  Object.entries(isRecord(record) ? record : { record }).flatMap(([name, value]) =>
    logFields.includes(name) || value === null ? [] : [[name, jsonText(value)] as const],
  );

/**
 * Returns the erased people whom a record identifies, each with fingerprints of the record's content and key.
 * @param shapes the tables built from the record. The key fingerprint combines the key columns of all of them.
 */
const holdersOf = (
  people: People,
  shapes: readonly RecordShape[],
  record: unknown,
  slice: Slice,
): Holder[] => {
  const mentions = shapes.flatMap((shape) =>
    shape.subjects.flatMap((subject) =>
      peopleAt(
        people,
        subject,
        subject.parts || subject.fallbacks
          ? subjectText(record, subject)
          : columnText(shape, subject.column, record, slice),
      ).map((person) => ({ person, subject })),
    ),
  );

  return [...Map.groupBy(mentions, ({ person }) => person)].map(([person, own]) => {
    const subjects = own.map(({ subject }) => subject);
    const roles = [...new Set(subjects.map(({ field }) => field))];
    const key = shapes.flatMap((shape) =>
      shape.key.map((column) => [pathOf(shape, column), columnText(shape, column, record, slice)] as const),
    );
    // Ignore key fields that only repeat the CPF, as an event's key often does.
    const besidesPerson = key.filter(
      ([, value]) => value?.replace(/[.-]/g, '').padStart(11, '0') !== person.cpf,
    );
    // A key that cannot be read, as after the source renamed its field, recognises nothing.
    const lacksKey = (shape: RecordShape): boolean => {
      const texts = recordKeyOf(shape, subjects).map((column) => columnText(shape, column, record, slice));
      return texts.length === 0 || texts.includes(null);
    };
    return {
      person,
      subjects,
      isUnkeyed: shapes.every((shape) => hasOneOwner(shape) && lacksKey(shape)),
      identities: identitiesOf(subjects.some(isLink) ? [] : roles, {
        content: contentOf(record),
        key: [...new Map(besidesPerson)],
      }),
    };
  });
};

/**
 * Returns the `RecordShape` for a parent response: a list, say of customers, from which the pipeline makes one further
 * request per item. The list's items have no key, so they are recognised only by their content.
 */
const parentShape = (shape: RecordShape): RecordShape => {
  const subjects = Object.entries(shape.layout.parent ?? {}).map(([parameter, field]): Subject => {
    const declared = shape.subjects.find(({ column }) => shape.layout.slices?.[column] === parameter);
    return { ...declared, column: field, field, erase: declared ? 'delete' : 'keep', own: [] };
  });
  return { ...shape, subjects, key: [], layout: {} };
};

/**
 * Calls `visit` with each record of an erased person in a response. Returns the new body if it removed or edited any.
 * @param silver the table that is built from the response
 */
export const visitResponse = (
  people: People,
  silver: RecordShape,
  { body, slice }: Pick<Response, 'body' | 'slice'>,
  visit: (holders: readonly Holder[], record: unknown) => boolean | 'edited',
): string | undefined => {
  const isParent = Object.keys(silver.layout.parent ?? {}).some((name) => !(name in slice));
  const shape = isParent ? parentShape(silver) : silver;

  return editResponse(body, shape.layout.records, (record, isListed) => {
    // Objects that wrap a record or are nested in one are matched only by a CPF in their own fields. Codes and request
    // parameters are ignored for them: a nested `id`, for example, may not be a customer number.
    const holders = holdersOf(
      isListed || isParent ? people : { ...people, ownerOf: () => undefined },
      [shape],
      record,
      isListed ? slice : {},
    );
    // A parent's item stands for all the records that are requested for it, which have silver's key.
    const hasKeyedChildren = isParent && recordKeyOf(silver, silver.subjects).length > 0;
    const isKeyed = hasKeyedChildren || (!isListed && !isParent);
    return (
      holders.length > 0 &&
      visit(isKeyed ? holders.map((holder) => ({ ...holder, isUnkeyed: false })) : holders, record)
    );
  });
};

/**
 * Returns the table descriptions that say which fields of a stream's events identify a person. Uses the stream's bronze
 * table if it declares such fields, and otherwise the silver tables built from the stream.
 */
export const eventShapes = async (lake: Lake, policies: Policies, bronze: string): Promise<RecordShape[]> => {
  const own = shapeOf(policies, bronze, await findTable(lake, bronze));
  const inEvent = (subject: Subject): Subject => ({
    ...subject,
    field: [subject.column, ...(subject.member ?? [])].join('.'),
  });
  if (own.subjects.length > 0) return [{ ...own, subjects: own.subjects.map(inEvent) }];

  const shapes: RecordShape[] = [];
  for (const name of (await listTables(lake)).map(formatTableName).sort()) {
    const shape = name.startsWith('silver.') && shapeOf(policies, name, await findReadableTable(lake, name));
    if (shape && `bronze.${shape.layout.stream}` === bronze) shapes.push(shape);
  }
  return shapes;
};

export type RawEvent = { readonly key: string | null; readonly document: string | null };

/** Returns an event as the record that a pipeline reads. */
export const eventRecord = ({ key, document }: RawEvent): unknown => ({
  [rawColumns.events.key]: key,
  [rawColumns.events.document]: parseExact(document ?? 'null'),
});

/**
 * Returns the erased people in an event, each with fingerprints that recognise the event if it is sent again. For a
 * person who is only mentioned, say by a CPF in free text, there is a content fingerprint but no key fingerprint.
 */
export const peopleInEvent = (
  people: People,
  shapes: readonly RecordShape[],
  { key, document }: RawEvent,
): Holder[] => {
  const named = people.namedIn(`${key}\n${document}`);
  const subjects = shapes.flatMap((shape) => shape.subjects);
  if (named.length === 0 && !subjects.some(isLink)) return [];

  const record = eventRecord({ key, document });
  const holders = holdersOf(people, shapes, record, {}).map((holder) =>
    holder.subjects.some(({ parts }) => parts)
      ? {
          ...holder,
          identities: [
            ...holder.identities,
            `parties ${key} ${stableContent(document ?? '', subjects, people.isNameOf)}`,
          ],
        }
      : holder,
  );
  const mentioned = named.filter((person) => !holders.some((holder) => holder.person === person));
  if (mentioned.length === 0) return holders;

  const mention = { subjects: [], identities: identitiesOf([], { content: contentOf(record), key: [] }) };
  return [...holders, ...mentioned.map((person) => ({ person, ...mention }))];
};
