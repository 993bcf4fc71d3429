-- compatible
ALTER TABLE runs
  -- A person saw the outcome at a terminal, so a failure raises no alert.
  ADD COLUMN interactive boolean NOT NULL DEFAULT false,
  -- The worker's job that started the run.
  ADD COLUMN job_id uuid;

CREATE INDEX runs_by_job ON runs (job_id) WHERE job_id IS NOT NULL;
