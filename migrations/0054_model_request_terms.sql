-- compatible
-- What a requested change of a model brings besides its value, so that the second person approves the same.
ALTER TABLE model_change_requests
  -- The cut-off after the change. Null in requests of earlier releases.
  ADD COLUMN cut_off integer,
  -- The probability of default, if the cut-off is stated as one.
  ADD COLUMN probability double precision,
  -- The gate's objections that a promotion overrules.
  ADD COLUMN overruled jsonb NOT NULL DEFAULT '[]';
