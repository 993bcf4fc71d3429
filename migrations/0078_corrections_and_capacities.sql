-- compatible
-- The version corrects typing errors of the one before it, so it holds for the past too.
ALTER TABLE versoes_mandato ADD COLUMN correcao boolean NOT NULL DEFAULT false;

-- The parties that the person signed for, by their number in the order. NULL: all of them.
ALTER TABLE assinaturas ADD COLUMN partes integer[];

-- The releases that have queued every company for the work list, which depends on how a release reads mandates.
CREATE TABLE analysed_releases (release text PRIMARY KEY);

-- An order that keeps its quorum can be held by an upgrade too. It then has no failing party.
CREATE OR REPLACE VIEW orders_held_by_upgrade AS
SELECT envelope_id, area_id, (recorded_hold->>'since')::timestamptz AS since,
  coalesce((SELECT p->>'document' FROM json_array_elements(held_parties) p
      WHERE p->>'type' = 'company' AND p->>'verdict' <> 'quorum' LIMIT 1),
    CASE WHEN length(requisitante_id) = 14 THEN requisitante_id COLLATE "default" END, '') AS cnpj
FROM order_states WHERE recorded_hold IS NOT NULL AND recorded_hold ? 'isFromUpgrade';

-- Whether mandate records, as JSON, have an instrument that replaces something, or are marked as a correction.
CREATE FUNCTION has_replacement_or_correction(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN records ~ '"(replaces|replacesRules|isCorrection)"' THEN jsonb_path_exists(records::jsonb,
    '$.** ? (exists(@.instruments.replaces) || exists(@.instruments.replacesRules) || @.isCorrection == true)')
  ELSE false END
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_5_history AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.correcao OR has_replacement_or_correction(NEW.conteudo))
  EXECUTE FUNCTION forbid_rollback_before(74);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5_history AFTER INSERT OR UPDATE OF registros ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.situacao = 'pending' AND has_replacement_or_correction(NEW.registros))
  EXECUTE FUNCTION forbid_rollback_before(74);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5_capacity AFTER INSERT ON assinaturas INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.partes IS NOT NULL) EXECUTE FUNCTION forbid_rollback_before(74);
-- Release 0.5.0 writes `isFromUpgrade` itself, but never `heldBy`.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5_upgrade AFTER UPDATE OF suspensao ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.suspensao ? 'heldBy') EXECUTE FUNCTION forbid_rollback_before(74);
