# What each PostgreSQL table holds, under the folder of src/ that owns it. `npm run reference` copies this into schema.sql.

alerts:
  alert_actions: Automatic actions that were taken, once for each alert.
  alert_messages: Notifications of alerts, one for each address.
  alert_silences: Periods in which matching alerts are not sent.
  alerts: Each occurrence of an alert, from its start to its end.
  metric_readings: Each process's recent metric samples, which the alert rules read.

archive:
  archive_areas: Each area's own archiving rules and legal hold.
  archive_batches: Batches of archived orders, and how far each has got.
  archive_erasures: Erasures from the archive, without the person's identity.
  archive_receipts: The receipt and outcome of each archived order.
  archive_restores: Restored orders, and until when they stay out of the archive.
  archive_scans: The progress of scans of the DynamoDB table.
  archived_copies: The location and encryption key of each archived desk order.

consolidate:
  consolidate_batches: The counts of each committed batch.
  consolidate_feedback: Feedback messages to the events' producers.
  consolidate_objects: The source files that each batch read, by folder.
  consolidate_offsets: The Kafka offsets that each run read.
  consolidate_replays: Quarantined documents that were replayed.

insights:
  consultas_parceiros: Counts of calls to partners.
  decisoes_a_exportar: Credit decisions that await export to the lake.
  envelopes_a_exportar: Changed orders that await export to the lake.
  etapas_por_dia: Daily histograms of the duration of orders' stages.
  ordens_por_dia: Daily totals of orders.
  orders_table: One row while the export maintains gold.ordens.

lake:
  acessos_dados: Grants to see personal columns unmasked.
  engine_checks: The latest result of `lastro doctor --engine` for each engine.
  former_code_searches: Snapshots whose removed rows were searched for customer codes.
  held_row_searches: Snapshots whose removed rows were searched for legal holds.
  iceberg_namespace_properties: The namespaces of the Iceberg JDBC catalog.
  iceberg_tables: The Iceberg JDBC catalog, with each table's current metadata file.
  lake_addresses: The addresses that the object store has had.
  lake_unreferenced_files: Unused files that are kept until the recovery window has passed.
  lake_views: SQL views over lake tables.
  table_protections: The masks and declared personal columns of each lake table, which outlive a drop or a restore.
  quarantine_dismissals: Quarantine entries that a person has set aside.
  sql_model_files: Which data files of its sources can feed which partitions of a SQL model.
  sql_model_stale: The groups of rows that each SQL model must recompute.
  sql_models: The state and sources of each SQL model.
  renamed_tables: The first name of each renamed lake table, under which its codes stay hashed.
  tables_before_zone: The lake tables of a release that had no time zone of the installation.

load:
  loaded_files: The files loaded into each table, by content hash.

mandates:
  alteracoes_mandato: Proposed changes of mandates, and their approval.
  analysed_releases: Releases that have queued every company for the work list.
  documentos_a_remover: Files to delete from the store once nothing refers to them.
  documentos_mandato: Supporting documents of a company or person.
  lost_subject_keys: Keys of the hashes that identify records whose changes a restore lost.
  mandate_analyses: Companies whose work list items must be computed again.
  mandate_drafts: Users' unfinished forms.
  mandate_subscriptions: Subscribers to the weekly work list.
  mandate_work_items: What expires or waits at each company.
  mandatos: The current version of each record, such as a company's or a person's.
  mudancas_a_propagar: Changed companies and people whose orders must be rechecked.
  versions_before_orders: The queued mandate versions that a new order's decision reads, and that need not recheck it.
  pessoas_mandato: The people and companies that each current record names.
  released_files: The owners of files that await removal.
  respostas_revisao: Reviewers' answers, which later orders may reuse.
  unconfirmed_mandates: Records that decide no order because a restore undid their latest change.
  versoes_mandato: Every version of every record.

migrate:
  migration_certificates: Signed certificates of SQL Server migrations.
  migration_ranges: The key ranges in which each table is copied.
  migration_tables: The progress of each source table.
  migrations: Each SQL Server migration's plan and phase.

models:
  decisoes_credito: Credit decisions, with their inputs.
  model_change_requests: Promotions and cut-off changes that need a second person.
  model_comparisons: Two versions' performance on the same applicants.
  model_cut_offs: Changes of cut-offs.
  model_reports: Each model's latest monitoring result.
  model_roles: The periods in which a version was the champion or the challenger, or its model was retired.
  model_training_keys: Hashes of the keys of the applications that an unpinned version without dates knew at training.
  model_validations: The counts behind each version's validation report.
  model_versions: Trained versions, with their definitions and snapshots.
  revisoes_decisao: Reviews of credit decisions by a person.

orders:
  approval_uses: What each order takes from the ceilings of its company's approvals.
  areas: The bank's departments that place orders.
  assinaturas: Reported signatures, and why one does not count.
  documentos_assinados: The result of checking each signed PDF when it arrived.
  empresas: Companies' names, for lists and searches.
  envelopes: Signature orders.
  eventos_envelope: Each order's timeline.
  evidencias: The partners' responses on which an order was decided.
  former_signers: People who could sign an order until a new decision left them out.
  lost_limit_uses: Uses of limits by orders that a restore lost.
  meios_assinatura: Signing methods.
  notificacoes: Who was notified of an order, and whether that succeeded.
  opinioes: Users' feedback on pages and reports.
  order_authorisations: Documents that authorise one order.
  outras_decisoes: An order's decisions other than the current one.
  papeis_assinados: Scans of orders that were signed on paper.
  partes: An order's parties, with the engine's input and output for each.
  participantes: The representatives of each party.
  plataformas: The platforms from which orders come.
  reconferencias: Orders that await a recheck.
  review_owners: Who has taken an order's review.
  review_subjects: What an order could ask a reviewer when it began to wait.
  revisoes: Reviewers' answers to an order's questions.
  status_envelope: The statuses of orders, with their descriptions.
  usos_de_limite: What each order uses of its signers' limits per period.

partners:
  mudancas_parceiros: Changes that partners announced, which outdate their earlier responses.

pipelines:
  pipeline_captures: An index of the responses in bronze.
  pipeline_checks: The latest result of each quality check.
  pipeline_deletions: The responses that deleted each key from silver.
  pipeline_freshness: How recent each table's newest rows are.
  pipeline_refills: The refills that have not succeeded yet.
  pipeline_replays: Quarantined rows that a later run loaded.
  pipeline_sets: Each reading of a window, with its progress.
  pipeline_silver: The definition and the newest response that each silver table reflects.
  stream_positions: The position reached in each partition of a stream.

platform:
  chaves_idempotencia: Stored responses, by idempotency key.
  direitos_retirados: Rights that were withdrawn before their tokens expire.
  area_webhooks: The areas' webhooks, as the delivering worker has them.
  emails: Outgoing e-mail.
  entregas: Deliveries of messages to callbacks and queues.
  entregas_area: Deliveries of messages to areas' webhooks.
  epocas: Epochs, which keep transaction ids ordered across restores and failovers.
  erased_codes: Keyed hashes of erased people's customer codes.
  erased_records: Keyed hashes of erased records.
  erasure_returns: Counts of erased records that arrived again.
  screened_links: The links along which each lake table's stored rows were searched for erased people.
  former_codes: The owners of customer codes whose rows have left the lake.
  installation_parts: The roles and parts that this installation has used.
  interval_history: Every change of a ledger interval's state.
  intervals: The ledger, with each source's time windows and their states.
  journal_entries: Entries of the recovery journal that are not yet in the store.
  journal_segments: Segments of the recovery journal that this database has written or applied.
  known_callers: Clients and users that have presented a valid token.
  lastro_migrations: The schema migrations that were applied.
  leases: Leases, with their holders and fencing tokens.
  mensagens: The outbox of messages to other systems.
  open_codes: Customer codes, in clear while a legal hold or an erasure needs them.
  reconciliations: The results of recent reconciliations, with the changes that a restore lost.
  recovery_state: One row with the journal's location, whether the database is behind it, and the restore that it last accepted.
  run_tasks: Parts of a large run that any worker may take.
  runs: Runs of long work of every kind.
  kept_out_windows: The time ranges that no lookback may request until they are refilled.
  job_outcomes: How a job's command ended, until its worker has read that.
  schedule_passes: When a worker or a pass last completed each kind of run on each subject.
  segredos_instalacao: Fingerprints of the secrets that all processes must share.
  selos_auditoria: The seals over batches of the audit trail.
  sessoes_portal: Portal sessions, with their encrypted tokens.
  suppressions: Erasure requests whose records must not return.
  textos_auditoria: Free text of audited actions, kept apart so that it can be erased.
  trilha_auditoria: The append-only audit trail.
  usuarios_portal: People who have signed in to the portal.
  verificacoes_auditoria: Results of checking the audit trail against its seals.

privacy:
  erasure_receipts: The receipt of each erasure.
  legal_holds: Legal holds, apart from those on an area.

publish:
  publication_copies: What the last refresh left in the target database.
  publication_erasures: Erasures that have not yet reached a published copy.
  publications: Definitions of publications, also of removed ones.

queries:
  saved_analyses: Saved queries and dashboards.

recovery:
  active_region: The region that accepts orders on this database.
  backup_service: What `lastro backup` last reported.

reports:
  relatorios: Report requests and their files.
  relatorios_programados: Report schedules.
  vez_relatorios: When each client last had its turn in the report queue.

tables:
  table_retention: The retention periods of lake tables.

transforms:
  declared_tables: The lake tables that a definition has declared, and whether that definition was removed.
  transform_alerts: Alerts whose query returned rows at the last refresh.
  transform_files: The SQL files that a run or a worker has seen.
