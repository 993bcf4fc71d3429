/** The options and schemas of a consolidation that have no effect. */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DefinitionWarning } from '../platform/cli/definition-warnings.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { nearest } from '../shared/edit-distance.ts';
import { defineNotice, type Notice } from '../shared/notice.ts';
import type { Consolidation } from './declared.ts';
import { currentFolder } from './domains/stored-folder.ts';
import { type EventSchemas, schemaOfTopic, schemaSuffix, subjectSuffix } from './parsing/event-schemas.ts';

/** The topics of the files that a table has loaded. Undefined if it has loaded none, so that any topic may still come. */
const loadedTopics = async (db: Db, table: string): Promise<string[] | undefined> => {
  // The recursion steps through the index from one topic to the next, instead of reading every batch.
  const { rows } = await db.query<{ topics: string[]; hasFiles: boolean }>(
    `WITH RECURSIVE topics (name) AS (
       SELECT min(topic) FROM consolidate_offsets WHERE table_name = $1
       UNION ALL
       SELECT (SELECT min(topic) FROM consolidate_offsets WHERE table_name = $1 AND topic > name) FROM topics WHERE name IS NOT NULL
     )
     SELECT array(SELECT name FROM topics WHERE name IS NOT NULL) AS topics,
       EXISTS (SELECT FROM consolidate_objects WHERE table_name = $1) AS "hasFiles"`,
    [table],
  );
  return rows[0]?.hasFiles ? rows[0].topics : undefined;
};

/** Says why each schema that is named after a topic has checked no event, by that name. */
const unusedSchemas = async (
  db: Db,
  table: string,
  names: readonly string[],
): Promise<Map<string, string>> => {
  const topics = names.length > 0 ? await loadedTopics(db, table) : undefined;
  if (topics === undefined) {
    return new Map();
  }

  const schemas = names.map((topic) => ({ topic }));
  const used = new Set(topics.map((topic) => schemaOfTopic(schemas, topic)?.topic));

  const explain = (name: string): string => {
    const topic = name.endsWith(subjectSuffix) ? name.slice(0, -subjectSuffix.length) : name;
    if (topics.includes(topic)) {
      return `${topic}${schemaSuffix} applies instead; remove one of the two`;
    }
    if (topics.length === 0) {
      return `the files of ${table} have no topic in their names; to check them all, give this file as the schema`;
    }
    return `${table} has loaded no topic ${topic}`;
  };
  return new Map(
    names.filter((name) => !used.has(name)).map((name) => [name, `it checks no event: ${explain(name)}`]),
  );
};

/**
 * Stops a run before it loads a topic unchecked, if a schema that no topic uses has nearly that topic's name.
 * @throws ExpectedError
 */
export const refuseMisnamedSchemas = async (
  db: Db,
  table: string,
  schemas: EventSchemas = [],
  places: readonly { readonly topic: string }[],
): Promise<void> => {
  const arriving = places.map(({ topic }) => topic);
  const unchecked = arriving.filter((topic) => !schemaOfTopic(schemas, topic));
  if (schemas.length === 0 || unchecked.length === 0) {
    return;
  }

  const topics = [...arriving, ...((await loadedTopics(db, table)) ?? [])];
  const used = topics.map((topic) => schemaOfTopic(schemas, topic));
  const referenced = schemas.flatMap(({ references = {} }) => Object.keys(references));

  for (const { topic = '' } of schemas.filter((schema) => !used.includes(schema))) {
    const meant = nearest(topic.replace(subjectSuffix, ''), unchecked);
    if (meant !== undefined && !referenced.some((address) => address.endsWith(topic + schemaSuffix))) {
      throw new ExpectedError(
        `${topic}${schemaSuffix} matches no topic; did you mean ${meant}${schemaSuffix}? To load ${meant} unchecked, write {} in that file`,
      );
    }
  }
};

const topicSchemaUnusedNotice = defineNotice({
  code: 'consolidate.topic_schema_unused',
  harmlessBecause:
    'Events are stored whole, and a schema that nearly names an unchecked topic stops the run.',
  message: ({ name, text }: { name: string; text: string }) => `${name}: ${text}`,
});

/** For a run with `--schema`: a notice for each file of its folder that has checked no event. */
export const unusedSchemaNotices = async (
  db: Db,
  table: string,
  schemas: EventSchemas = [],
): Promise<Notice[]> => {
  const referenced = schemas.flatMap(({ references = {} }) => Object.keys(references));
  const unused = await unusedSchemas(
    db,
    table,
    schemas.flatMap(({ topic }) => topic ?? []),
  );

  return schemas.flatMap(({ topic }): Notice[] => {
    if (topic === undefined) {
      return [];
    }

    const name = topic + schemaSuffix;
    const isReferenced = referenced.some((address) => address.endsWith(name));
    const text = isReferenced ? undefined : unused.get(topic);
    return text ? [topicSchemaUnusedNotice({ name, text })] : [];
  });
};

const schemaFileUnreadNotice = defineNotice({
  code: 'consolidate.schema_file_unread',
  harmlessBecause: 'Events are stored whole, whether or not a schema checks them.',
  message: ({ meant }: { meant: string }) => `it is not read; did you mean ${meant}?`,
});

const schemaUnusedNotice = defineNotice({
  code: 'consolidate.schema_unused',
  harmlessBecause:
    'Events are stored whole, and a schema that nearly names an unchecked topic stops the run.',
  message: ({ unusedReason }: { unusedReason: string }) => unusedReason,
});

/** Reads only names and texts, since compiling all schemas would slow every pass. */
const schemaWarnings = async (
  path: string,
  table: string,
  db: Db | undefined,
): Promise<DefinitionWarning[]> => {
  const names = (await readdir(path).catch(() => undefined))?.filter((name) => /^[^.].*\.json$/i.test(name));
  const files = names?.map((name) => join(path, name)) ?? [path];
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')));
  const isReferenced = (name: string): boolean =>
    texts.some((text) =>
      text.match(/\$ref\\?"\s*:\s*\\?"[^"]*/g)?.some((reference) => reference.includes(name)),
    );

  const warnings: DefinitionWarning[] = [];
  const unreferenced = (names ?? []).filter((name) => !isReferenced(name));
  for (const name of unreferenced.filter((each) => !each.endsWith(schemaSuffix))) {
    const meant = name.replace(/(\.schema)?\.json$/i, schemaSuffix);
    warnings.push({ file: join(path, name), notice: schemaFileUnreadNotice({ meant }) });
  }

  const topics = (names ?? [])
    .filter((name) => name.endsWith(schemaSuffix))
    .map((name) => name.slice(0, -schemaSuffix.length));
  for (const [topic, unusedReason] of db ? await unusedSchemas(db, table, topics) : []) {
    if (unreferenced.includes(topic + schemaSuffix)) {
      warnings.push({ file: join(path, topic + schemaSuffix), notice: schemaUnusedNotice({ unusedReason }) });
    }
  }
  return warnings;
};

const waitWithoutSizeNotice = defineNotice({
  code: 'consolidate.wait_without_size',
  harmlessBecause: 'Files are then loaded at once, which gives the same rows sooner.',
  message: ({ table }: { table: string }) =>
    `${table}: waitMinutes has no effect without waitMb, the size below which files wait`,
});

/**
 * Returns the warnings about the entries of `consolidations.yml`.
 * @param db without it, no schema is compared with the loaded topics
 */
export const consolidationWarnings = async (
  consolidations: readonly Consolidation[],
  { file, db }: { file: string; db: Db | undefined },
): Promise<DefinitionWarning[]> => {
  const warnings: DefinitionWarning[] = [];

  for (const { input } of consolidations.filter(({ isDeclared }) => isDeclared)) {
    const { table, waitMb, waitMinutes, schema } = input;
    if (waitMinutes !== undefined && waitMb === undefined) {
      warnings.push({
        file,
        notice: waitWithoutSizeNotice({ table }),
      });
    }
    if (schema !== undefined) {
      warnings.push(...(await schemaWarnings(currentFolder(schema), table, db)));
    }
  }
  return warnings;
};
