import type { LakeView } from '../../lake/lake.ts';
import { isCurrentSql, updateTimeSql } from './current-version.ts';
import { archivedOrdersTable } from './schema.ts';

/** SQL for the cents at a path of an order's metadata. DuckDB keeps the quotes of a JSON string, and Trino does not. */
const centsAt = (path: string): string =>
  `TRY_CAST(regexp_extract(CAST(try(json_extract(metadados_ordem, '${path}')) AS VARCHAR), '^"?([0-9]{1,18})"?$', 1) AS BIGINT)`;

/** The latest version of each archived order, chosen as reports do. The SQL works on DuckDB, Trino and Athena. */
export const currentArchivedOrders: LakeView = {
  name: 'ordens.arquivadas_atuais',
  about: 'Uma linha por ordem arquivada, na sua versão mais recente, com o valor em reais',
  unmasks: ['metadados_ordem'],
  sql: `
SELECT ordem_id, area_id, contrato_id, cliente_requisitante_id, data_criacao, status_ordem,
  CAST(CAST(centavos AS DECIMAL(20, 0)) * CAST('0.01' AS DECIMAL(3, 2)) AS DECIMAL(20, 2)) AS valor, versao, arquivado_em
FROM (
  SELECT ordem_id, area_id, contrato_id, cliente_requisitante_id, data_criacao, status_ordem, versao, arquivado_em,
    centavos, ${isCurrentSql} AS atual
      FROM (
        SELECT ordem_id, area_id, contrato_id, cliente_requisitante_id, data_criacao, status_ordem, versao, arquivado_em,
          hash_versao, ${updateTimeSql} AS atualizada_em,
          coalesce(${centsAt('$._atributos.valor_centavos')},
            ${centsAt('$.valor_centavos')}) AS centavos
        FROM ${archivedOrdersTable}
      ) versoes
    ) classificadas
    WHERE atual`,
};
