import type { AreaParameters, ReferenceData } from '../../partners/partners.ts';
import type { Db } from '../../platform/postgres/pool.ts';

/**
 * Upserts the dimension tables of the exported fact table from the latest partner responses. Rows are never
 * removed, because past orders refer to them. Only new or changed rows are written: when a cached response
 * expires, many orders get here at once and must not block each other.
 */
export const upsertDimensions = async (
  db: Db,
  area: AreaParameters,
  domains: ReferenceData,
): Promise<void> => {
  await db.query(
    `WITH area AS (
       INSERT INTO areas (area_id, sigla_area, centro_custo, nome_area)
       SELECT $1::text, $2::text, $3::text, $4::text
       EXCEPT SELECT area_id, sigla_area, centro_custo, nome_area FROM areas
       ON CONFLICT (area_id) DO UPDATE
         SET sigla_area = excluded.sigla_area, centro_custo = excluded.centro_custo, nome_area = excluded.nome_area
     ), plataforma AS (
       INSERT INTO plataformas (plataforma_id, nome_plataforma, tipo_plataforma)
       SELECT * FROM unnest($5::text[], $6::text[], $7::text[]) v
       EXCEPT SELECT plataforma_id, nome_plataforma, tipo_plataforma FROM plataformas ORDER BY 1
       ON CONFLICT (plataforma_id) DO UPDATE
         SET nome_plataforma = excluded.nome_plataforma, tipo_plataforma = excluded.tipo_plataforma
     )
     INSERT INTO meios_assinatura (meio_assinatura_id, tipo_assinatura)
     SELECT * FROM unnest($8::text[], $9::text[]) v
     EXCEPT SELECT meio_assinatura_id, tipo_assinatura FROM meios_assinatura ORDER BY 1
     ON CONFLICT (meio_assinatura_id) DO UPDATE SET tipo_assinatura = excluded.tipo_assinatura`,
    [
      area.areaId,
      area.sigla,
      area.costCentre,
      area.name,
      domains.platforms.map(({ key }) => key),
      domains.platforms.map(({ name }) => name),
      domains.platforms.map(({ kind }) => kind),
      domains.signatureMethods.map(({ key }) => key),
      domains.signatureMethods.map(({ name }) => name),
    ],
  );
};
