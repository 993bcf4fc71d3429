# The format is in src/platform/privacy/catalogue.ts.
- name: archive
  purpose: Keep old orders, and prove that none was changed
  people: Requesters and participants, by client id, and others by mention, in ordens.ordens_arquivadas
  ground: Legal obligation (LGPD, art. 16, I)
  retention: The area's retention period, and any legal hold
  pt:
    name: Arquivo de ordens
    purpose: Guardar ordens antigas e provar que não foram alteradas
    people: Requisitantes, participantes e pessoas citadas nas ordens
    ground: Obrigação legal (LGPD, art. 16, I)
    retention: O prazo de guarda da área, e enquanto houver guarda legal
  tables:
    archive_batches: { plain: batch_id run_id source area_id state files snapshot_id root statement published_key detail mapping_hash table_key moved_to }
    archive_receipts: { plain: batch_id leaf ordem_id version_hash salt outcome moved_area_id }
    archived_copies: { order: envelope_id, erased: mentions, plain: envelope_id batch_id key codes }
    archive_restores: { kept: restored_by, plain: ordem_id batch_id }
    archive_scans: { plain: source segments }
    archive_areas: { kept: hold_reason hold_by, text: hold_reason, plain: area_id older_than }
    archive_erasures: { kept: reference requested_by, plain: erasure_id mode reports mentions copies traces }
  store:
    - { prefix: archive/, about: "Receipts, signed roots, and the encrypted copies of desk orders, whose keys are deleted with the orders", erasure: plain }
