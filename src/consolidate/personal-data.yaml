# The format is in src/platform/privacy/catalogue.ts.
- name: consolidate
  purpose: Load each object once, and announce changed records
  people: Whoever an object is named after, or a changed record is about
  ground: Legitimate interest (LGPD, art. 7, IX)
  retention: No limit
  pt:
    name: Consolidação de arquivos
    purpose: Carregar cada arquivo uma única vez e anunciar registros alterados
    people: Pessoas citadas no nome de um arquivo ou em um registro alterado
    ground: Legítimo interesse (LGPD, art. 7º, IX)
    retention: Sem prazo
  tables:
    consolidate_batches: { plain: run_id commit_id snapshot_id counts }
    consolidate_objects: { kept: folder names, plain: table_name run_id versions hashes }
    consolidate_offsets: { plain: table_name topic run_id }
    consolidate_replays: { plain: quarantine_id table_name run_id }
    consolidate_feedback:
      expires: key body error
      expiresAfter: 30 days after it was sent
      plain: message_id run_id topic schema state
