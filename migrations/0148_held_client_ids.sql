-- The ids by which archived orders name a held person or company in place of a CPF or CNPJ. It is null until somebody
-- has stated them, and empty if there are none. It is cleared when the hold is lifted.
ALTER TABLE legal_holds ADD COLUMN client_ids text[];

CREATE TRIGGER journal_client_ids AFTER UPDATE OF client_ids ON legal_holds
  FOR EACH ROW WHEN (NEW.released_at IS NULL) EXECUTE FUNCTION journal_row('privacy.hold');
