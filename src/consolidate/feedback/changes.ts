/** The messages of `-- feedback: changes`. */
import { hash } from 'node:crypto';
import type { Comparison, ModelDeps, TransformDeps } from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { type Feedback, queueFeedback } from './queue.ts';

/**
 * Returns the rebuilt rows that are not yet in the model's table, so that feedback messages are sent only for
 * changed records.
 */
const changedRecords = async (
  { session }: ModelDeps,
  keyColumns: readonly string[],
  { columns, after, before }: Comparison,
) => {
  const list = columns.map(({ name }) => quoteName(name)).join(', ');
  const key = keyColumns.map((column) => `${quoteName(column)}::VARCHAR`).join(`, '/', `);
  const except = before ? `EXCEPT SELECT ${list} FROM ${before}` : '';
  const rows = await allRows(
    session.connection,
    `SELECT concat(${key}) AS key, to_json(r)::VARCHAR AS record FROM (SELECT ${list} FROM ${after} ${except}) r ORDER BY key`,
  );
  return rows.map((row) => ({ key: String(row.key), record: String(row.record) }));
};

/**
 * Makes a message for each changed record of a build. Undefined without a topic.
 * @param cause the run that changed the source, which the messages name instead of the build's own
 */
export const changeFeedback = (topic: string | undefined, cause?: string): TransformDeps['openFeedback'] => {
  if (topic === undefined) return undefined;

  return (deps, { model: { table, key: keyColumns } }, buildId) => {
    const domain = table.slice(table.lastIndexOf('.') + 1);
    const runId = cause ?? buildId;
    const messages: Feedback[] = [];

    return {
      onChange: async (comparison) => {
        for (const { key, record } of await changedRecords(deps, keyColumns, comparison)) {
          const id = `${buildId}-${domain}-${hash('sha256', key).slice(0, 24)}`;
          const about = { type: 'consolidate.domain_changed', id, runId, domain, table, key };
          // The record's JSON is spliced in as text: if it were parsed, numbers above 2^53 would lose digits.
          const body = `${JSON.stringify(about).slice(0, -1)},"record":${record}}`;
          messages.push({ id, runId, topic: `${topic}.${domain}`, key, schema: `domain:${domain}`, body });
        }
      },
      queue: async (tx) => {
        for (let at = 0; at < messages.length; at += 1_000)
          await queueFeedback(tx, ...messages.slice(at, at + 1_000));
      },
    };
  };
};
