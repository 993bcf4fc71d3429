-- compatible
-- The size that an order had in DynamoDB when the archive deleted it. Null if that was not recorded.
ALTER TABLE archive_receipts ADD COLUMN removed_bytes bigint;
