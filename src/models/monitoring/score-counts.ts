import {
  type Change,
  createTable,
  type DataFile,
  findTable,
  type TableDefinition,
  writeDataFiles,
} from '../../lake/lake.ts';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { groupsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { type PeopleDeps, people, undatedMonth } from '../training/people.ts';
import type { Scores } from '../training/scores.ts';

const tableName = 'gold.monitor_modelos';

const definition = {
  columns: [
    { name: 'area_id', type: 'string', required: true },
    { name: 'modelo', type: 'string', required: true },
    { name: 'versao', type: 'int', required: true, doc: 'A que decide' },
    { name: 'mes', type: 'date', required: true, doc: 'Da proposta' },
    { name: 'grupo', type: 'string', doc: 'Como uf=SP, ou uf= de quem não tem; nulo: todos' },
    { name: 'pontuacao', type: 'int', required: true },
    { name: 'pessoas', type: 'long', required: true },
    { name: 'bons', type: 'long', required: true },
    { name: 'maus', type: 'long', required: true },
    { name: 'imaturos', type: 'long', required: true, doc: 'Contratos cujo resultado ainda não conta' },
    { name: 'valor', type: 'double', doc: 'Pedido' },
  ],
  partitionBy: [{ column: 'modelo', transform: 'identity' }],
  sortBy: [{ column: 'mes' }, { column: 'grupo' }],
} as const satisfies TableDefinition;

/**
 * Returns SQL for the weighted number of applicants with one score. The running total over the scores is rounded rather
 * than each count, so that the integers still add up to the month's total.
 */
const countSql = (where = 'true'): string => {
  const count = `coalesce(sum(_amostra) FILTER (${where}), 0)`;
  const running = `sum(${count}) OVER (PARTITION BY _mes, _grupo ORDER BY _pontos)`;
  return `(round(${running}) - round(${running} - ${count}))::BIGINT`;
};

/**
 * Writes the counts behind a model's monitoring metrics (applicants by month, demographic or other declared
 * group, and score) as lake files, for custom analyses.
 */
export const writeScoreCounts = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  { number, scores }: { number: number; scores: Scores },
): Promise<DataFile[]> => {
  const table =
    (await findTable(deps.lake, tableName)) ?? (await createTable(deps.lake, tableName, definition));
  const { name, area } = declaration;
  // Applicants with no value in a grouping column form their own group. `concat` skips NULL; `||` would yield
  // NULL, which labels the rows of the overall total, and so count them there twice.
  const counts = [
    'NULL::VARCHAR',
    ...groupsOf(declaration).map((group) => `concat(${quoteText(`${group}=`)}, ${quoteName(group)})`),
  ].map(
    (
      group,
    ) => `SELECT ${quoteText(area)} AS area_id, ${quoteText(name)} AS modelo, ${number} AS versao, _mes AS mes,
      _grupo AS grupo, _pontos AS pontuacao, ${countSql()} AS pessoas, ${countSql("_resultado = 'bom'")} AS bons,
      ${countSql("_resultado = 'mau'")} AS maus, ${countSql("_resultado = 'imaturo'")} AS imaturos, sum(_valor * _amostra) AS valor
    FROM (SELECT *, ${group} AS _grupo, ${scores.score} AS _pontos FROM ${people} WHERE _mes > ${undatedMonth})
    GROUP BY _mes, _grupo, _pontos`,
  );
  return writeDataFiles(deps, table, `(${counts.join(' UNION ALL ')})`);
};

/**
 * Returns the lake change that replaces a model's previous counts of applicants per score with those in these
 * data files.
 */
export const replaceScoreCounts = ({ name }: ModelDeclaration, files: readonly DataFile[]): Change => ({
  table: tableName,
  replacePartitions: [[name]],
  with: files,
});
