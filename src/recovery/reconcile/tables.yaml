# What happens to each PostgreSQL table after a restore. A test fails for a table that is missing here.
# If a change to a table takes a right away, a restore must not undo it: journal it, and replay it in `desk.ts`.

# Changes that take something away are applied again, from these kinds of journal entry.
reapplied:
  acessos_dados: [desk.access-ended]
  alert_silences: [desk.silence-ended]
  alteracoes_mandato: [desk.change-rejected]
  archive_areas: [archive.area]
  archive_batches: [archive.batch-committed, archive.batch-finished, archive.rows-moved]
  archive_erasures: [archive.erasure]
  archive_receipts: [archive.batch-committed, archive.receipts-erased, archive.rows-moved]
  archive_restores: [archive.restore, archive.restore-removed]
  assinaturas: [desk.signature-removed, desk.signature]
  direitos_retirados: [access.withdrawal]
  emails: [person.erasure]
  envelopes: [desk.ended, desk.placed, person.erasure]
  epocas: [desk.epoch]
  erased_codes: [privacy.erased-code]
  erased_records: [privacy.erased-records]
  erasure_receipts: [privacy.receipt]
  erasure_returns: [privacy.return]
  suppressions: [privacy.suppression]
  eventos_envelope: [desk.ended, desk.extended]
  iceberg_tables: [archive.table, desk.table-changed]
  legal_holds: [privacy.hold]
  mandate_subscriptions: [desk.unsubscribed]
  model_cut_offs: [model.cut-off]
  model_roles: [model.champion, model.retired]
  publications: [lake.publication]
  relatorios: [person.erasure]
  relatorios_programados: [desk.schedule-deleted]
  respostas_revisao: [desk.revoked, desk.answer-replaced]
  saved_analyses: [desk.analysis-unshared]
  segredos_instalacao: [secret.rotation]
  table_protections: [lake.protection]
  table_retention: [lake.retention]
  usos_de_limite: [desk.uses]
  approval_uses: [desk.approval-uses]

# Lost changes are listed for a person to repeat. A mandate blocks its orders until then.
reported:
  papeis_assinados: [desk.paper]
  versoes_mandato: [desk.mandates, desk.confirmed]

# Every row is deleted.
cleared:
  - publication_copies
  - sessoes_portal

# The table goes back to the restored time. Erasures are still applied again, as `personal-data.yaml` declares.
back:
  - active_region
  - alert_actions
  - alert_messages
  - alerts
  - analysed_releases
  - archive_scans
  - archived_copies
  - area_webhooks
  - areas
  - backup_service
  - chaves_idempotencia
  - consolidate_batches
  - consolidate_feedback
  - consolidate_objects
  - consolidate_offsets
  - consolidate_replays
  - consultas_parceiros
  - decisoes_a_exportar
  - decisoes_credito
  - documentos_a_remover
  - documentos_assinados
  - documentos_mandato
  - empresas
  - engine_checks
  - entregas
  - entregas_area
  - envelopes_a_exportar
  - etapas_por_dia
  - evidencias
  - former_code_searches
  - former_codes
  - former_signers
  - held_row_searches
  - installation_parts
  - open_codes
  - iceberg_namespace_properties
  - interval_history
  - intervals
  - journal_entries
  - journal_segments
  - known_callers
  - lake_addresses
  - lake_unreferenced_files
  - lake_views
  - lastro_migrations
  - leases
  - loaded_files
  - lost_limit_uses
  - lost_subject_keys
  - mandate_analyses
  - mandate_drafts
  - mandate_work_items
  - mandatos
  - meios_assinatura
  - mensagens
  - metric_readings
  - migration_certificates
  - migration_ranges
  - migration_tables
  - migrations
  - model_change_requests
  - model_comparisons
  - model_reports
  - model_training_keys
  - model_validations
  - model_versions
  - mudancas_a_propagar
  - versions_before_orders
  - mudancas_parceiros
  - notificacoes
  - opinioes
  - ordens_por_dia
  - orders_table
  - order_authorisations
  - outras_decisoes
  - partes
  - participantes
  - pessoas_mandato
  - pipeline_captures
  - pipeline_checks
  - pipeline_deletions
  - pipeline_freshness
  - pipeline_refills
  - pipeline_replays
  - pipeline_sets
  - pipeline_silver
  - plataformas
  - publication_erasures
  - quarantine_dismissals
  - reconciliations
  - reconferencias
  - recovery_state
  - released_files
  - review_owners
  - review_subjects
  - revisoes
  - revisoes_decisao
  - run_tasks
  - runs
  - job_outcomes
  - kept_out_windows
  - schedule_passes
  - screened_links
  - selos_auditoria
  - sql_model_files
  - sql_model_stale
  - sql_models
  - renamed_tables
  - tables_before_zone
  - status_envelope
  - stream_positions
  - textos_auditoria
  - declared_tables
  - transform_alerts
  - transform_files
  - trilha_auditoria
  - unconfirmed_mandates
  - usuarios_portal
  - verificacoes_auditoria
  - vez_relatorios
