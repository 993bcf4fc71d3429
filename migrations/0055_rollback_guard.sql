-- compatible
-- Release 0.3.0 would ignore some restrictions that this release stores. The first one marks this migration as
-- incompatible, so that earlier releases refuse to start (docs/operations/upgrading.md). No trigger here may fire on what
-- an earlier release writes, or that release would lock itself out.

-- Earlier releases print the name in their refusal. `lastro schema allow-rollback` takes the same lock exclusively.
CREATE FUNCTION forbid_rollback() RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = public, pg_temp AS $$
BEGIN
  PERFORM pg_advisory_xact_lock_shared(hashtextextended('rollback guard', 0));
  UPDATE lastro_migrations SET compatible = false,
    name = name || ' (restrictions are stored that this version would ignore; run `lastro schema allow-rollback` with the newer one)'
  WHERE number = 55 AND compatible;
END $$;

CREATE FUNCTION forbid_rollback_on_write() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM forbid_rollback();
  RETURN NULL;
END $$;

-- Whether mandate records, as JSON, have a revocation, an instrument with a term, or a power that needs an amount.
CREATE FUNCTION has_new_restriction(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN records ~ '"(revokedAt|instruments|hasAmount)"' THEN jsonb_path_exists(records::jsonb,
    '$.** ? (exists(@.revokedAt) || exists(@.instruments.from) || exists(@.instruments.until) || @.hasAmount == true)')
  ELSE false END
$$;

-- The triggers are deferred, so that the first writer locks the migration's row only while it commits.
CREATE CONSTRAINT TRIGGER forbid_rollback AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_new_restriction(NEW.conteudo)) EXECUTE FUNCTION forbid_rollback_on_write();
CREATE CONSTRAINT TRIGGER forbid_rollback AFTER INSERT ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_new_restriction(NEW.registros)) EXECUTE FUNCTION forbid_rollback_on_write();
CREATE CONSTRAINT TRIGGER forbid_rollback AFTER UPDATE OF suspensao ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.suspensao IS NOT NULL) EXECUTE FUNCTION forbid_rollback_on_write();
CREATE CONSTRAINT TRIGGER forbid_rollback AFTER INSERT ON unconfirmed_mandates INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION forbid_rollback_on_write();
CREATE CONSTRAINT TRIGGER forbid_rollback AFTER INSERT ON lost_limit_uses INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION forbid_rollback_on_write();
