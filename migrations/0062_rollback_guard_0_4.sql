-- compatible
-- Does for release 0.4.0 what 0055_rollback_guard.sql does for 0.3.0: the first stored restriction that 0.4.0 would
-- ignore marks this migration as incompatible. No trigger here may fire on what 0.4.0 writes.

-- `guard` is the number of the migration to mark, so that the guards of later releases can use these two functions.
CREATE FUNCTION forbid_rollback(guard integer) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = public, pg_temp AS $$
BEGIN
  PERFORM pg_advisory_xact_lock_shared(hashtextextended('rollback guard', 0));
  UPDATE lastro_migrations SET compatible = false,
    name = name || ' (restrictions are stored that this version would ignore; run `lastro schema allow-rollback` with the newer one, and this version in --to)'
  WHERE number = guard AND name LIKE '%rollback_guard%' AND compatible;
END $$;

CREATE FUNCTION forbid_rollback_before() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM forbid_rollback(TG_ARGV[0]::integer);
  RETURN NULL;
END $$;

-- Whether mandate records, as JSON, have a prevailing rule, a person's title, or an instrument with acts or a ceiling.
CREATE FUNCTION has_restriction_after_0_4(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN records ~ '"(prevails|title|instruments)"' THEN jsonb_path_exists(records::jsonb,
    '$.** ? (@.rules.prevails == true || exists(@.people.title) || exists(@.instruments.powers) || exists(@.instruments.upTo)
      || @.rules.holdersOnly == true || @.rules.binds == "holders")')
  ELSE false END
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_4 AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_restriction_after_0_4(NEW.conteudo)) EXECUTE FUNCTION forbid_rollback_before(62);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_4 AFTER INSERT ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_restriction_after_0_4(NEW.registros)) EXECUTE FUNCTION forbid_rollback_before(62);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_4 AFTER INSERT OR UPDATE OF assinada_no_dia ON assinaturas INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.assinada_no_dia IS NOT NULL) EXECUTE FUNCTION forbid_rollback_before(62);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_4 AFTER INSERT OR UPDATE OF reescrito, aceites ON documentos_assinados INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.reescrito OR NEW.aceites <> '[]') EXECUTE FUNCTION forbid_rollback_before(62);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_4 AFTER UPDATE OF suspensao ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.suspensao ? 'isFromUpgrade') EXECUTE FUNCTION forbid_rollback_before(62);
