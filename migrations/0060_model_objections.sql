-- compatible
-- The overruled objections as codes and values, from which they are worded in either language.
ALTER TABLE model_roles ADD COLUMN overruled_details jsonb;
ALTER TABLE model_change_requests ADD COLUMN overruled_details jsonb;
