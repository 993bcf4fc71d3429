/** The topics in which a schema has accepted events inside a string or an array. Domains read those events. */
import type { Change, Table } from '../../lake/lake.ts';
import { changedDay } from './events.ts';

/** Each topic has its own property, so that two batches cannot overwrite each other's. Files without a topic have ''. */
const prefix = 'lastro.wrapped-events.';

export const wrappedTopics = (table: Table | null): string[] =>
  Object.keys(table?.metadata.properties ?? {})
    .filter((name) => name.startsWith(prefix))
    .map((name) => name.slice(prefix.length));

/** Tags an append of events. A newly wrapped topic may have such events on earlier days, so no day is named then. */
export const appendTags = (
  table: Table,
  ingestedAt: Date,
  topics: Iterable<string>,
): Pick<Change, 'groups' | 'properties'> => {
  const added = [...topics].filter((topic) => !(prefix + topic in table.metadata.properties));
  return added.length === 0
    ? changedDay(ingestedAt)
    : { properties: Object.fromEntries(added.map((topic) => [prefix + topic, 'true'])) };
};
