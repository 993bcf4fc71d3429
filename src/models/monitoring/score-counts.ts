import {
  type Change,
  createTable,
  findTable,
  type TableDefinition,
  writeDataFiles,
} from '../../lake/lake.ts';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { groupsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { type PeopleDeps, people, undatedMonth } from '../training/people.ts';
import type { Scores } from '../training/scores.ts';

const columns = [
  { name: 'area_id', type: 'string', required: true },
  { name: 'modelo', type: 'string', required: true },
  { name: 'versao', type: 'int', required: true, doc: 'A que decide' },
  { name: 'mes', type: 'date', required: true, doc: 'Da proposta' },
  { name: 'pontuacao', type: 'int', required: true },
  { name: 'pessoas', type: 'long', required: true },
  { name: 'bons', type: 'long', required: true },
  { name: 'maus', type: 'long', required: true },
  { name: 'imaturos', type: 'long', required: true, doc: 'Contratos cujo resultado ainda não conta' },
  { name: 'valor', type: 'double', doc: 'Pedido' },
] as const satisfies TableDefinition['columns'];

const groupColumns = [
  { name: 'grupo', type: 'string', required: true, doc: 'Como uf. Cada grupo conta todas as pessoas' },
  { name: 'categoria', type: 'string', doc: 'Como SP; nula para quem não tem' },
] as const satisfies TableDefinition['columns'];

const layout = {
  partitionBy: [{ column: 'modelo', transform: 'identity' }],
  sortBy: [{ column: 'mes' }],
} as const;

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
 * Writes the counts behind a model's monitoring metrics, for custom analyses: by month and score, and in a second table
 * also by each group and segment. Returns the changes that replace the model's previous counts.
 */
export const writeScoreCounts = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  { number, scores }: { number: number; scores: Scores },
): Promise<Change[]> => {
  const { name, area } = declaration;
  const countsSql = (category: string, labels = ''): string =>
    `SELECT ${quoteText(area)} AS area_id, ${quoteText(name)} AS modelo, ${number} AS versao, _mes AS mes, ${labels}
      _pontos AS pontuacao, ${countSql()} AS pessoas, ${countSql("_resultado = 'bom'")} AS bons,
      ${countSql("_resultado = 'mau'")} AS maus, ${countSql("_resultado = 'imaturo'")} AS imaturos, sum(_valor * _amostra) AS valor
    FROM (SELECT *, ${category} AS _grupo, ${scores.score} AS _pontos FROM ${people} WHERE _mes > ${undatedMonth})
    GROUP BY _mes, _grupo, _pontos`;

  const replace = async (
    table: string,
    definition: TableDefinition,
    queries: readonly string[],
  ): Promise<Change[]> => {
    const found = await findTable(deps.lake, table);
    const change = { table, replacePartitions: [[name]] };
    if (queries.length === 0) {
      return found ? [{ ...change, with: [] }] : [];
    }

    const target = found ?? (await createTable(deps.lake, table, definition));
    return [{ ...change, with: await writeDataFiles(deps, target, `(${queries.join(' UNION ALL ')})`) }];
  };

  const byGroup = groupsOf(declaration).map((group) =>
    countsSql(quoteName(group), `${quoteText(group)} AS grupo, _grupo AS categoria,`),
  );
  return [
    ...(await replace('gold.monitor_modelos', { ...layout, columns }, [countsSql('NULL')])),
    ...(await replace('gold.monitor_grupos', { ...layout, columns: [...columns, ...groupColumns] }, byGroup)),
  ];
};
