-- compatible
-- Protected columns that a view's own SQL reads unmasked. Earlier releases ignore this, and so show less.
ALTER TABLE lake_views ADD COLUMN unmasks text[] NOT NULL DEFAULT '{}';
