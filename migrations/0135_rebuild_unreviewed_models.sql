-- Up to release 0.9.0, Trino and Athena could store wrong rows for a model. Each model that such a release built, and
-- that no later one has reviewed, is rebuilt once. A model that may have drifted is already due for a full rebuild.
WITH unreviewed AS (
  UPDATE sql_models SET correction = coalesce(correction, 'release 0.9.0 or earlier built it, and could get wrong rows from Trino or Athena')
  WHERE (needs_review OR reviewed_build IS DISTINCT FROM built_at) AND hash IS NOT NULL AND NOT may_have_drifted
  RETURNING table_name
)
SELECT mark_sql_model(table_name, NULL) FROM unreviewed;

ALTER TABLE sql_models DROP COLUMN needs_review, DROP COLUMN reviewed_build;
