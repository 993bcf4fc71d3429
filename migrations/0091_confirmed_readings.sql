-- compatible
-- Release 0.6.0 cannot show or edit a company with `confirmedReadings`.
CREATE FUNCTION has_confirmed_readings(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT records ~ '"confirmedReadings": ?\['
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_readings AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_confirmed_readings(NEW.conteudo)) EXECUTE FUNCTION forbid_rollback_before(85);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_readings AFTER INSERT OR UPDATE OF registros ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.situacao = 'pending' AND has_confirmed_readings(NEW.registros))
  EXECUTE FUNCTION forbid_rollback_before(85);

-- It would also reopen an order that a later release put on hold.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_upgrade AFTER UPDATE OF suspensao ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.suspensao->>'heldBy' <> '0.6.0') EXECUTE FUNCTION forbid_rollback_before(85);
