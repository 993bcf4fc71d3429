-- compatible
-- The key of a mapped table, so that an erasure can look for an order there without the mapping file.
ALTER TABLE archive_batches ADD COLUMN table_key jsonb;

ALTER TABLE archive_erasures
  -- Keyed hashes of the person's id and of the orders' ids, by which a run notices that one of them returns.
  ADD COLUMN traces text[] NOT NULL DEFAULT '{}',
  -- The orders that were still in DynamoDB, or could not be looked up there. The next erasure looks again.
  ADD COLUMN copies jsonb NOT NULL DEFAULT '[]';
