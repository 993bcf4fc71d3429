# The format is in src/platform/privacy/catalogue.ts.
- name: pipelines
  purpose: Index the responses and positions of pipelines and streams
  people: Whoever a slice or a cursor names
  ground: Legitimate interest (LGPD, art. 7, IX)
  retention: No limit
  pt:
    name: Extração de dados
    purpose: Indexar respostas e posições das extrações
    people: Pessoas citadas em um parâmetro de extração
    ground: Legítimo interesse (LGPD, art. 7º, IX)
    retention: Sem prazo
  tables:
    pipeline_sets: { kept: progress watermark, plain: set_id pipeline source state merged_by indexed_as fetched_as replaced_by }
    pipeline_deletions: { plain: set_id capture_id }
    pipeline_captures: { kept: slice, plain: capture_id pipeline set_id request_hash body_hash refused file same_as }
    pipeline_silver: { plain: pipeline code_hash layout_hash address_hash }
    pipeline_checks: { redacted: shown, plain: pipeline check_hash check_name outcome }
    pipeline_refills: { plain: pipeline }
    pipeline_replays: { plain: quarantine_id pipeline run_id }
    pipeline_freshness: { kept: part, plain: table_name measure snapshot_id }
    stream_positions: { plain: stream partition next_position }
