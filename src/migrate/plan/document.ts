import { plainCount } from '../../shared/wording/counted.ts';
import type { Design } from './design.ts';
import { diagram, type Entity } from './diagram.ts';
import type { SourceModel, SourceTable } from './model.ts';
import { parentOf } from './model.ts';
import type { Plan, PlanTable } from './plan-file.ts';
import type { RoutineFile } from './routines.ts';
import { type TableDesign, targetNames } from './tables.ts';

const entityOf = ({ source, table }: TableDesign, { tables }: Plan): Entity => {
  const key = source.indexes.find(({ kind }) => kind === 'primary key')?.columns ?? [];

  return {
    name: table.target,
    columns: [...table.columns, ...table.computed].map((column) => ({
      name: column.target,
      type: column.targetType,
      nullable: source.columns.some(({ name, nullable }) => name === column.source && nullable),
      isKey: key.some(({ name }) => name === column.source),
    })),
    foreignKeys: source.foreignKeys.flatMap((foreignKey) => {
      const parent = tables.find((each) => each.source === parentOf(foreignKey))?.target;
      return parent === undefined ? [] : { parent, columns: targetNames(table, foreignKey.columns) };
    }),
  };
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

${source.view ? 'A view, copied as a table' : `About ${plainCount(source.rows, 'row')}`}.

| source | type | target | type | |
|---|---|---|---|---|
${rows.join('\n')}`;
};

/** Renders `model.md`: an entity-relationship diagram, and the source and target columns of each table. */
export const modelDocument = (
  { plan, tables: designs, views: viewDesigns, items }: Design,
  model: SourceModel,
  routines: readonly RoutineFile[],
): string => {
  const tables = designs.map(({ table, source }) => tableText(table, source));
  const views = plan.views.map(({ source, target }) => `- ${source} → \`${target}\``);
  const unmoved = items
    .filter(({ status }) => status !== 'moved')
    .map(({ kind, name, status, finding }) => {
      // This document does not know which views have been written since.
      const cause =
        kind === 'view' && viewDesigns.find(({ item }) => item.name === name)?.untranslatedBecause;
      const words = cause ? `Written by hand in views/: ${cause}` : finding?.words;
      return `- ${kind} ${name} (${status}): ${words ?? 'Excluded'}`;
    });
  const code = routines.map(
    ({ name, path, lines }) =>
      `- [${name}](${path}): ${lines === 0 ? 'not readable' : `${plainCount(lines, 'line')}`}`,
  );

  const section = (title: string, lines: readonly string[]): string =>
    lines.length > 0 ? `\n## ${title}\n\n${lines.join('\n')}\n` : '';
  return `# ${plan.source.database} → \`${plan.name}\`

Written by \`lastro migrate plan\` from ${model.server}.

## Logical model

${diagram(designs.map((design) => entityOf(design, plan)))}

## Physical model

${tables.join('\n\n')}
${section('Views', views)}${section('Not moved', unmoved)}${section('Code to rewrite', code)}`;
};
