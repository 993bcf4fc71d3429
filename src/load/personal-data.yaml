# The format is in src/platform/privacy/catalogue.ts.
- name: load
  purpose: Load each file once
  people: Whoever a file is named after
  ground: Legitimate interest (LGPD, art. 7, IX)
  retention: No limit
  pt:
    name: Carga de arquivos
    purpose: Carregar cada arquivo uma única vez
    people: Pessoas citadas no nome de um arquivo
    ground: Legítimo interesse (LGPD, art. 7º, IX)
    retention: Sem prazo
  tables:
    loaded_files: { redacted: name file_values copies, plain: table_uuid fingerprint run_id snapshot_id replaced_by source_zone data_files }
