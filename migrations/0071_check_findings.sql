-- compatible
-- What a check found the last time, for its alert's messages.
ALTER TABLE pipeline_checks
  ADD COLUMN check_name text,
  ADD COLUMN failing_rows bigint NOT NULL DEFAULT 0,
  -- The figure of a row_count or freshness check, or the values of the columns in a check's `show`.
  ADD COLUMN shown text;
