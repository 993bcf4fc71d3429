-- compatible
-- Release 0.5.0 cannot read a definition with sampling weights, and would not refer a number that is out of range.

CREATE FUNCTION has_model_field_after_0_5(declaration text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN declaration ~ '"(weight|outOfRange)"'
    THEN jsonb_path_exists(declaration::jsonb, '$ ? (exists(@.weight) || exists(@.variables.*.outOfRange))')
  ELSE false END
$$;

CREATE CONSTRAINT TRIGGER forbid_rollback_0_5 AFTER INSERT ON model_versions INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_model_field_after_0_5(NEW.declaration)) EXECUTE FUNCTION forbid_rollback_before(74);
