import type { TableDefinition } from '../../lake/lake.ts';

/** The table of archived orders in the lake. */
export const archivedOrdersTable = 'ordens.ordens_arquivadas';

/**
 * One row for each archived version of an order. The column names are fixed by the bank's data model for
 * orders. The six JSON columns are plain JSON that SQL can query: strings, numbers with all their digits,
 * booleans, nulls, lists and maps are stored as themselves, and types that JSON lacks under one key that
 * begins with `$` (`{"$stringSet": […]}`, `{"$binary": "base64"}`), so that every DynamoDB type survives.
 * Attributes that the data model does not name are in `metadados_ordem` under `_atributos`.
 */
export const archivedOrdersDefinition: TableDefinition = {
  columns: [
    { name: 'ordem_id', type: 'string', required: true },
    { name: 'area_id', type: 'string', required: true },
    { name: 'contrato_id', type: 'string' },
    { name: 'cliente_requisitante_id', type: 'string', required: true },
    {
      name: 'cliente_participante_id',
      type: { list: 'string' },
      doc: 'Participant ids, in their original order',
    },
    { name: 'data_criacao', type: 'timestamptz', required: true },
    { name: 'status_ordem', type: 'string', required: true },
    { name: 'regras_ordem', type: 'string' },
    { name: 'metadados_ordem', type: 'string' },
    { name: 'notificacoes_ordem', type: 'string' },
    { name: 'logs_eventos_ordem', type: 'string' },
    { name: 'metadados_participante', type: 'string', doc: 'JSON array with one entry per participant' },
    { name: 'logs_eventos_participante', type: 'string', doc: 'JSON array with one entry per participant' },
    { name: 'versao', type: 'long', doc: 'Item version; null if the source item has none' },
    { name: 'hash_versao', type: 'string', required: true, doc: 'Hash of the complete original item' },
    { name: 'arquivado_em', type: 'timestamptz', required: true },
  ],
  partitionBy: [
    { column: 'data_criacao', transform: 'month' },
    { column: 'area_id', transform: 'identity' },
  ],
  sortBy: [{ column: 'cliente_requisitante_id' }, { column: 'data_criacao' }],
};

/** Returns the key prefix shared by all folders that a table of this name has ever had. */
export const folderPrefixOf = (table: string): string => `warehouse/${table.replace('.', '/')}-`;
