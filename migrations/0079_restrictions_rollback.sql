-- compatible
-- Whether mandate records, as JSON, restrict attorneys or acts by a field that release 0.5.0 does not read.
CREATE FUNCTION has_restriction_after_0_5(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN records ~ '"(withoutReserve|formerHolders|maxAttorneyMonths|alsoIs)"' THEN jsonb_path_exists(records::jsonb,
    '$.** ? (@.instruments.withoutReserve == true || exists(@.instruments.formerHolders[0])
      || exists(@.instruments.maxAttorneyMonths) || exists(@.alsoIs))')
  ELSE false END
$$;

-- An engine input is canonical JSON, so `version` is its last member.
CREATE FUNCTION is_quorum_version_3(input text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT right(input, 12) = '"version":3}'
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_5_restrictions AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_restriction_after_0_5(NEW.conteudo)) EXECUTE FUNCTION forbid_rollback_before(74);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5_restrictions AFTER INSERT OR UPDATE OF registros ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.situacao = 'pending' AND has_restriction_after_0_5(NEW.registros))
  EXECUTE FUNCTION forbid_rollback_before(74);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5_restrictions AFTER INSERT OR UPDATE OF entrada ON partes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.veredito <> 'no_quorum' AND is_quorum_version_3(NEW.entrada))
  EXECUTE FUNCTION forbid_rollback_before(74);
