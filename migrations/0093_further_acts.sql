-- compatible
-- All the acts that one use of a limit is for. `poder` and `outro_poder` have room for only two.
ALTER TABLE usos_de_limite ADD COLUMN poderes text[];
ALTER TABLE lost_limit_uses ADD COLUMN poderes text[];

-- Each further act of an order has a row in `partes`, after those of the parties. Release 0.6.0 would not check it.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_acts AFTER INSERT ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.parametros ?| '{furtherActs,securesOwnDebt}') EXECUTE FUNCTION forbid_rollback_before(85);

-- Whether mandate records, as JSON, have an area with `securesOwnDebt`.
CREATE FUNCTION has_own_debt_default(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT strpos(records, '"securesOwnDebt":') > 0
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_acts AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_own_debt_default(NEW.conteudo)) EXECUTE FUNCTION forbid_rollback_before(85);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_acts AFTER INSERT OR UPDATE OF registros ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.situacao = 'pending' AND has_own_debt_default(NEW.registros))
  EXECUTE FUNCTION forbid_rollback_before(85);
