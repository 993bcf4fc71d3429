-- compatible
-- Identifies the mapping from which the columns of a batch's orders were computed. If it is null or differs from the
-- table's current one, the next run computes them again.
ALTER TABLE archive_batches ADD COLUMN mapping_hash text;
