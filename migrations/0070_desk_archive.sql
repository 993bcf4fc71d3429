-- compatible
-- The archive also moves the desk's own orders. An order's evidence and decisions go to an encrypted file, and its
-- other rows stay.

-- Where an order's archived copy is, and the only key that opens it. Deleting the order therefore erases the copy.
CREATE TABLE archived_copies (
  archived_at  timestamptz, -- null until the body has left the database
  position     integer NOT NULL, -- of its receipt in the batch
  byte_offset  integer NOT NULL,
  byte_length  integer NOT NULL,
  has_evidence boolean NOT NULL,
  envelope_id  text COLLATE "C" PRIMARY KEY REFERENCES envelopes ON DELETE CASCADE,
  batch_id     text NOT NULL REFERENCES archive_batches,
  key          bytea NOT NULL,
  -- The CPFs in the body, so that erasure and access requests find the order.
  mentions     text NOT NULL,
  -- The first 80 bits of each certificate's SHA-256, so that a wrong verification code reads no file.
  codes        bytea NOT NULL
);

CREATE VIEW archived_orders AS SELECT * FROM archived_copies WHERE archived_at IS NOT NULL;

-- Retention, erasure and the replay of an erasure all delete the order, so its receipts are cleared here.
CREATE FUNCTION erase_desk_receipts() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE archive_receipts r SET outcome = 'erased', outcome_at = clock_timestamp(), ordem_id = NULL, version_hash = NULL,
    salt = NULL, versao = NULL
  FROM archive_batches b
  WHERE r.ordem_id = ANY (ARRAY(SELECT envelope_id COLLATE "default" FROM deleted)) AND b.batch_id = r.batch_id AND b.source = 'desk';
  RETURN NULL;
END
$$;
CREATE TRIGGER erase_receipts AFTER DELETE ON envelopes REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT EXECUTE FUNCTION erase_desk_receipts();

-- Release 0.4.0 would take an archived order for one without evidence.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_4 AFTER UPDATE OF archived_at ON archived_copies INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION forbid_rollback_before(62);
