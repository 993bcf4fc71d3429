import { ownerProperty } from '../iceberg/governance.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { Table } from '../iceberg/table.ts';

/**
 * Returns the name of the pipeline that writes a table, or undefined. A gold table may move between
 * pipelines, so for it the result is the literal text `NAME`, a placeholder. Bronze tables, change tables and
 * tables of early releases record no owner, and are recognised by their columns.
 */
export const owningPipeline = ({ name, metadata }: Table): string | undefined => {
  const owner = metadata.properties[ownerProperty];
  if (owner !== undefined) return owner === 'pipelines' ? 'NAME' : /^pipeline (.+)$/.exec(owner)?.[1];
  const marker = { bronze: 'conjunto_id', silver: 'captura_id', mudancas: 'operacao' }[name.namespace];
  return currentSchema(metadata).fields.some((field) => field.name === marker)
    ? name.name.replace(/_(historico|quarentena)$/, '')
    : undefined;
};
