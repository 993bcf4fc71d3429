-- compatible
-- Up to release 0.8.0, Trino and Athena computed some models wrongly. Each model of such a release is reviewed once,
-- and `correction` says why it must be rebuilt.
ALTER TABLE sql_models ADD COLUMN needs_review boolean NOT NULL DEFAULT true, ADD COLUMN correction text;

-- The latest result of `lastro doctor --engine` for each engine: the constructs that gave DuckDB's values, and the others.
CREATE TABLE engine_checks (
  engine text PRIMARY KEY,
  passed text[] NOT NULL,
  differing text[] NOT NULL,
  checked_at timestamptz NOT NULL DEFAULT now()
);
