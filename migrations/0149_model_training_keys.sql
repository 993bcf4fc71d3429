-- The applications that an unpinned version without dates knew at training, so that monitoring can tell the new ones.
CREATE TABLE model_training_keys (
  model text NOT NULL,
  number integer NOT NULL,
  -- A hash of each application's key, separated by commas.
  key_hashes text NOT NULL,
  -- The table snapshots in which all of these keys were last found.
  snapshots jsonb NOT NULL,
  -- Whether a derived table that the version reads was stale at the last erasure, and so may still have the erased rows.
  awaits_build boolean NOT NULL DEFAULT false,
  PRIMARY KEY (model, number),
  FOREIGN KEY (model, number) REFERENCES model_versions
);
