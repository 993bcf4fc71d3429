-- The value of the server setting `lastro.restored_at` when this database last took over from its original.
ALTER TABLE recovery_state ADD COLUMN accepted_restore text;

-- The results of finished reconciliations. `journal_head` identifies one that is repeated after a kill.
CREATE TABLE reconciliations (
  journal_head text PRIMARY KEY,
  finished_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  result jsonb NOT NULL
);
