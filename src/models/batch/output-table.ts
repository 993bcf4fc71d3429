import {
  changeSchema,
  currentSchema,
  declarePersonal,
  ensureTable,
  scoresOwner,
  type Table,
  type TableDefinition,
} from '../../lake/lake.ts';
import { featureNames } from '../definition/features.ts';
import { allInputs } from '../knock-outs/rules.ts';
import type { Artefact } from '../training/artefact.ts';
import type { TrainDeps } from '../training/train-deps.ts';
import type { CopiedColumn } from './source-rows.ts';

const columns = [
  { name: 'proposta_id', type: 'string', required: true },
  { name: 'area_id', type: 'string', required: true },
  { name: 'modelo', type: 'string', required: true },
  { name: 'versao', type: 'int', required: true },
  { name: 'pontuado_em', type: 'timestamptz', required: true },
  { name: 'pontuacao', type: 'int', required: true },
  { name: 'probabilidade', type: 'double', required: true, doc: 'De inadimplência' },
  { name: 'corte', type: 'int', required: true },
  {
    name: 'decisao',
    type: 'string',
    required: true,
    doc: 'aprovada, recusada ou encaminhada (faltam dados, há um valor desconhecido, ou uma regra encaminha)',
  },
  { name: 'motivos', type: 'string', doc: 'Variáveis que mais tiraram pontos, separadas por vírgula' },
  {
    name: 'desconhecidas',
    type: 'string',
    doc: 'Variáveis com valores que o treino não viu, separadas por vírgula',
  },
  {
    name: 'fora_da_faixa',
    type: 'string',
    doc: 'Variáveis com números muito fora da faixa do treino, separadas por vírgula',
  },
  {
    name: 'motivos_descricao',
    type: 'string',
    doc: 'Os motivos como o cliente os lê, separados por ponto e vírgula',
  },
  { name: 'regras', type: 'string', doc: 'Regras eliminatórias não atendidas, separadas por vírgula' },
] as const satisfies TableDefinition['columns'];

/**
 * Returns the output columns in which batch scoring records the feature values behind each score. The lake
 * hides them as personal data, like the variables of a single decision.
 */
export const evidenceColumns = (artefact: Artefact) =>
  allInputs(artefact)
    .filter(({ variable }) => featureNames(artefact.features).includes(variable))
    .map(({ variable, kind }) => ({
      variable,
      column: {
        name: `${kind === 'number' ? 'valor' : 'categoria'}_${variable}`,
        type: kind === 'number' ? 'double' : 'string',
      } as const,
    }));

export const personColumn = {
  name: 'pessoa_id',
  type: 'string',
  doc: 'Identificador opaco do CPF do cliente',
} as const;

export const scoresPeople = ({ customer, features }: Artefact): boolean =>
  customer !== undefined && features?.[0]?.keyType !== 'cnpj';

/**
 * Opens or creates the output table, and adds any columns that an earlier Lastro release or model version did
 * not write.
 */
export const openOutput = async (
  { lake }: TrainDeps,
  name: string,
  artefact: Artefact,
  copied: readonly CopiedColumn[],
): Promise<{ table: Table; copies: CopiedColumn[] }> => {
  const wanted = [
    ...columns,
    ...evidenceColumns(artefact).map(({ column }) => column),
    ...(scoresPeople(artefact) ? [personColumn] : []),
  ];
  const definition = {
    columns: wanted,
    owner: scoresOwner(artefact.model),
    readers: { areas: [artefact.area] },
  };
  // Never take over a lake table that this model does not own, because its rows would be replaced.
  const found = await ensureTable(lake, name, definition, () => false);
  const { fields } = currentSchema(found.metadata);
  const present = fields.map((field) => field.name);

  // A copy gets a suffix if a score column has its name, or if an earlier batch gave that name another type.
  const copies = copied.map((copy) => {
    // Column names ignore case, and a file's titles may have another.
    const each = { ...copy, name: present.find((known) => known === copy.name.toLowerCase()) ?? copy.name };
    const isTaken =
      wanted.some((column) => column.name === each.name) ||
      fields.some((field) => field.name === each.name && field.type !== each.type);
    return isTaken ? { ...each, name: `${each.name}_${each.type}` } : each;
  });
  const added = [...wanted, ...copies.map((each) => ({ name: each.name, type: each.type }))].filter(
    (column) => !present.includes(column.name),
  );
  const table =
    added.length === 0
      ? found
      : await changeSchema(
          lake,
          name,
          added.map((add) => ({ add })),
        );

  // The model's area may read the scores, but not necessarily the source that the other columns come from.
  const hidden = [...present, ...added.map((column) => column.name)]
    .filter((each) => !columns.some((column) => column.name === each))
    .map((each) => [each, 'hidden'] as const);
  return {
    copies,
    table: hidden.length === 0 ? table : await declarePersonal(lake, table, Object.fromEntries(hidden)),
  };
};
