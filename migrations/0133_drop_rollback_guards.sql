-- A release refuses a database that has a migration it does not know, so nothing needs to guard a rollback.

-- Only triggers can depend on a trigger function, so CASCADE drops the guards' triggers and nothing else.
DROP FUNCTION forbid_rollback_on_write, forbid_rollback_before CASCADE;

DROP FUNCTION
  forbid_rollback(), forbid_rollback(integer),
  has_allow_or_require, has_broad_hold, has_confirmed_readings, has_drafted_clause, has_fields_after_0_7,
  has_fields_after_0_8, has_fields_after_0_9, has_model_field_after_0_5, has_new_restriction, has_own_debt_default,
  has_pseudonym, has_replacement_or_correction, has_restriction_after_0_4, has_restriction_after_0_5,
  has_signing_options, is_quorum_version_3, proposes_fields_after_0_7;

-- The declarations themselves are properties of the lake's tables.
DROP TABLE linked_tables;

-- A guard appended its advice to the name of its migration.
UPDATE lastro_migrations SET name = split_part(name, ' (', 1) WHERE name LIKE '%.sql (%';
ALTER TABLE lastro_migrations DROP COLUMN compatible;

-- These served processes that ran during an upgrade. Migrations 0025 and 0026 have copied their content.
DROP TABLE pipeline_gold_changes, pipeline_gold, consolidate_domain_changes, consolidate_domains;
DROP TRIGGER eventos_nao_assinado ON eventos_envelope;
DROP FUNCTION forward_gold_change, forward_domain_change, domain_table, retirar_nao_assinado;
