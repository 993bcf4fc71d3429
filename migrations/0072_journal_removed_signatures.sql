-- compatible
-- A signature leaves an open order when its day is corrected or its certificate is revoked. A restore must not bring it
-- back. Signatures that are deleted together with their order are not journalled.
CREATE FUNCTION journal_removed_signature() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.signature-removed', jsonb_build_object(
    'order', envelope_id, 'person', OLD.pessoa_id, 'signedAt', OLD.assinada_em, 'reportedAt', OLD.informada_em)
  FROM envelopes WHERE envelope_id = OLD.envelope_id AND desfecho_em IS NULL;
  RETURN NULL;
END $$;
CREATE TRIGGER journal_removed AFTER DELETE ON assinaturas FOR EACH ROW EXECUTE FUNCTION journal_removed_signature();
