import type { Command } from 'commander';
import type { PersonalColumn } from '../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import { readCatalogue, treatments } from '../platform/privacy/catalogue.ts';

const activitiesOf = () =>
  readCatalogue()
    .map(({ tables, external, store, ...activity }) => ({
      ...activity,
      columns: [
        ...Object.entries(tables).flatMap(([table, declared]) =>
          treatments.flatMap((erasure) => declared[erasure].map((column) => ({ table, column, erasure }))),
        ),
        ...Object.entries(external).flatMap(([table, columns]) =>
          columns.map((column) => ({ table, column, erasure: 'kept' as const })),
        ),
      ],
      store: store.filter(({ erasure }) => erasure !== 'plain'),
    }))
    .filter(({ columns, store }) => columns.length + store.length > 0);

const columnOf = (column: string, { shown, erase, retain, ground }: PersonalColumn) => ({
  column,
  shown,
  erase: erase ?? null,
  retention: retain ? `${retain.days} days after ${retain.from}` : null,
  ground: ground ?? null,
});

const lakeTablesOf = async (context: CliContext) => {
  const { configuredPolicies, governedTables, openConfiguredLake } = await import('../lake/lake.ts');
  const [config, pool] = [context.config(), await context.postgres()];
  const policies = await configuredPolicies(config, pool);
  const tables = await withOpened(openConfiguredLake({ config, pool }), ({ lake }) =>
    governedTables(lake, policies),
  );
  return tables
    .filter(({ policy }) => policy.personal.size > 0 || policy.isRaw)
    .map(({ name, policy }) => ({
      table: name,
      about: policy.closed ?? policy.about,
      readers: typeof policy.readers === 'string' ? policy.readers : policy.readers.areas.join(', '),
      purposes: policy.purposes.map((purpose) => policies.purposes[purpose] ?? purpose),
      columns: [...policy.personal].map(([column, declared]) => columnOf(column, declared)),
    }));
};

const markdownTable = (head: readonly string[], rows: readonly (readonly (string | null)[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => (cell ?? '–').replace(/[|\n]/g, ' ')).join(' | ')} |`)
    .join('\n');

const markdownOf = (
  activities: ReturnType<typeof activitiesOf>,
  lake: Awaited<ReturnType<typeof lakeTablesOf>>,
): string =>
  [
    '# Record of processing activities (LGPD, art. 37)',
    ...activities.flatMap(({ name, purpose, people, ground, retention, columns, store }) => [
      `## ${name}`,
      `- Purpose: ${purpose}\n- People: ${people}\n- Ground: ${ground}\n- Retention: ${retention}`,
      markdownTable(
        ['Place', 'On erasure'],
        [
          ...columns.map(({ table, column, erasure }) => [`${table}.${column}`, erasure]),
          ...store.map(({ prefix, about, erasure }) => [`${prefix} (${about})`, erasure]),
        ],
      ),
    ]),
    ...lake.flatMap(({ table, about, readers, purposes, columns }) => [
      `## ${table}`,
      `- About: ${about}\n- Readers: ${readers}\n- Unmasked for: ${purposes.join('; ') || 'no purpose'}`,
      markdownTable(
        ['Column', 'Shown', 'On erasure', 'Retention', 'Ground'],
        columns.map(({ column, shown, erase, retention, ground }) => [
          column,
          shown,
          erase,
          retention,
          ground,
        ]),
      ),
    ]),
  ].join('\n\n');

/** Adds `lastro access record`. */
export const registerRecord = (access: Command, context: CliContext): void => {
  access
    .command('record')
    .description('print the record of processing activities (LGPD, art. 37) as Markdown')
    .option(...jsonOption)
    .action(async ({ json }: { json?: boolean }) => {
      const [activities, lake] = [activitiesOf(), await lakeTablesOf(context)];
      await writeOutput(context, json, { activities, lake }, markdownOf(activities, lake));
    });
};
