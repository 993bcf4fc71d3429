-- compatible
-- The latest outcome of each check of a pipeline, for alerts.
CREATE TABLE pipeline_checks (
  pipeline   text NOT NULL,
  check_hash text NOT NULL,
  outcome    text NOT NULL CHECK (outcome IN ('pass', 'fail', 'error')),
  checked_at timestamptz NOT NULL,
  PRIMARY KEY (pipeline, check_hash)
);
