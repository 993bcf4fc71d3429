-- compatible
-- Whether mandate records, as JSON, have a rule with `allow` or `require`. Release 0.6.0 reads neither.
CREATE FUNCTION has_allow_or_require(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN records ~ '"(allow|require)"'
    THEN jsonb_path_exists(records::jsonb, '$.** ? (exists(@.rules.allow) || exists(@.rules.require))')
  ELSE false END
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_rules AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_allow_or_require(NEW.conteudo)) EXECUTE FUNCTION forbid_rollback_before(85);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_rules AFTER INSERT OR UPDATE OF registros ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.situacao = 'pending' AND has_allow_or_require(NEW.registros))
  EXECUTE FUNCTION forbid_rollback_before(85);
