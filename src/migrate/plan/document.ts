import { plainCount } from '../../shared/wording/counted.ts';
import type { Design } from './design.ts';
import type { SourceModel, SourceTable } from './model.ts';
import type { PlanTable } from './plan-file.ts';
import type { RoutineFile } from './routines.ts';

/** Converts a name to a Mermaid identifier, which allows only letters, digits and `_`. */
const identifier = (name: string): string => name.replace(/[^\p{L}\p{N}_]/gu, '_');

const diagram = (tables: readonly SourceTable[]): string => {
  const entities = tables.map((table) => {
    const keys = new Set(
      table.indexes
        .filter(({ kind }) => kind === 'primary key')
        .flatMap(({ columns }) => columns.map(({ name }) => name)),
    );
    const columns = table.columns.map(
      ({ name, type }) =>
        `    ${identifier(type.replace(/\(.*/, ''))} ${identifier(name)}${keys.has(name) ? ' PK' : ''}`,
    );
    return `  ${identifier(table.name)} {\n${columns.join('\n')}\n  }`;
  });
  const relations = tables.flatMap((table) =>
    table.foreignKeys.map(
      ({ references, columns }) =>
        `  ${identifier(references.table)} ||--o{ ${identifier(table.name)} : "${columns.join(', ')}"`,
    ),
  );
  return `\`\`\`mermaid\nerDiagram\n${[...relations, ...entities].join('\n')}\n\`\`\``;
};

const tableText = (table: PlanTable, source: SourceTable): string => {
  const rows = [...table.columns, ...table.computed].map((column) => {
    const own = source.columns.find(({ name }) => name === column.source);
    const notes = [
      ...(own?.nullable ? [] : ['not null']),
      ...(own?.identity ? ['identity'] : []),
      ...(own?.computed ? [`computed: \`${own.computed.replaceAll('|', '\\|')}\``] : []),
      ...(table.key.includes(column.target) ? ['key'] : []),
    ];
    return `| ${column.source} | ${column.type} | ${column.target} | ${column.targetType} | ${notes.join(', ')} |`;
  });
  return `### ${table.source} → \`${table.target}\`

About ${plainCount(source.rows, 'row')}.

| source | type | target | type | |
|---|---|---|---|---|
${rows.join('\n')}`;
};

/** Renders `model.md`: an entity-relationship diagram, and the source and target columns of each table. */
export const modelDocument = (
  { plan, tables: designs, items }: Design,
  model: SourceModel,
  routines: readonly RoutineFile[],
): string => {
  const tables = designs.map(({ table, source }) => tableText(table, source));
  const views = plan.views.map(({ source, target }) => `- ${source} → \`${target}\``);
  const unmoved = items
    .filter(({ status }) => status !== 'moved')
    .map(
      ({ kind, name, status, finding }) => `- ${kind} ${name} (${status}): ${finding?.words ?? 'Excluded'}`,
    );
  const code = routines.map(
    ({ name, path, lines }) =>
      `- [${name}](${path}): ${lines === 0 ? 'not readable' : `${plainCount(lines, 'line')}`}`,
  );

  const section = (title: string, lines: readonly string[]): string =>
    lines.length > 0 ? `\n## ${title}\n\n${lines.join('\n')}\n` : '';
  return `# ${plan.source.database} → \`${plan.name}\`

Written by \`lastro migrate plan\` from ${model.server}.

## Logical model

${diagram(designs.map(({ source }) => source))}

## Physical model

${tables.join('\n\n')}
${section('Views', views)}${section('Not moved', unmoved)}${section('Code to rewrite', code)}`;
};
