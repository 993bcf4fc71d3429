-- compatible
-- Whether a draft has a clause from the portal's clause editor. The form of 0.6.0 would misread it, and could lose a
-- prohibition. The text is not parsed, because a draft may hold escapes that jsonb rejects.
CREATE FUNCTION has_drafted_clause(content text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT content ~ '"delegable":' AND content ~ '"kind": ?"(allow|require|approval|forbid|review)"'
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_drafts AFTER INSERT OR UPDATE OF content ON mandate_drafts INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_drafted_clause(NEW.content)) EXECUTE FUNCTION forbid_rollback_before(85);
