# The format is in src/platform/privacy/catalogue.ts. Lake tables declare their personal data on their columns.
- name: lake
  purpose: Keep the lake's catalog, and record who may see personal columns
  people: Analysts, by subject id, and whoever their requests name
  ground: Legal obligation (LGPD, art. 7, II; art. 46)
  retention: No limit
  pt:
    name: Base analítica
    purpose: Manter o catálogo de tabelas e registrar quem pode ver dados pessoais
    people: Analistas e pessoas citadas em seus pedidos
    ground: Obrigação legal (LGPD, art. 7º, II; art. 46)
    retention: Sem prazo
  tables:
    acessos_dados:
      redacted: motivo
      kept: cliente_id solicitante decidido_por
      plain: acesso_id tabela finalidade situacao
    held_row_searches: { plain: table_uuid rules_hash changes }
    quarantine_dismissals: { redacted: note, kept: dismissed_by, plain: table_name quarantine_id }
    lake_views: { kept: sql, plain: name about unmasks }
    sql_models: { plain: table_name reads grouping hash correction baseline zone }
    tables_before_zone: { plain: table_name }
    renamed_tables: { plain: table_name first_name }
    engine_checks: { plain: engine passed differing }
    sql_model_files: { plain: table_name }
    sql_model_stale: { kept: group_key, plain: table_name }
    declared_tables: { plain: table_name owner origin }
    transform_files: { plain: table_name path folder }
    transform_alerts: { redacted: shown, plain: table_name name key severity }
    iceberg_tables: { plain: catalog_name table_namespace table_name metadata_location previous_metadata_location iceberg_type }
    iceberg_namespace_properties: { plain: catalog_name namespace property_key property_value }
    table_protections: { plain: table_name properties }
    lake_addresses: { plain: url }
    lake_unreferenced_files: { plain: folder name }
  store:
    - { prefix: warehouse/, about: "The tables' files, erased as each table declares", erasure: erased }
