-- A retired credit model has no champion. Its last one holds the role `retired` until a version is promoted again.

ALTER TABLE model_roles
  DROP CONSTRAINT model_roles_role_check,
  ADD CONSTRAINT model_roles_role_check CHECK (role IN ('champion', 'challenger', 'retired'));

CREATE FUNCTION journal_model_retirement() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'model.retired', jsonb_build_object('model', model, 'area', area_id)
  FROM model_versions WHERE model = NEW.model AND number = NEW.number;
  RETURN NULL;
END $$;
CREATE TRIGGER journal_retirement AFTER INSERT ON model_roles
  FOR EACH ROW WHEN (NEW.role = 'retired') EXECUTE FUNCTION journal_model_retirement();
