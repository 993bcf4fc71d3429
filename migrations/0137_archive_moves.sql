-- A corrected mapping moves archived rows to another area or month than the one that their batch's statement names.

-- The areas and months, as `{areaId, month}`, to which rows of the batch have moved.
ALTER TABLE archive_batches ADD COLUMN moved_to jsonb NOT NULL DEFAULT '[]';

-- Where the receipt's row is. Null if it has not moved.
ALTER TABLE archive_receipts ADD COLUMN moved_area_id text, ADD COLUMN moved_month date;
