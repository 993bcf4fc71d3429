-- The lake tables whose stored rows were searched for erased people along their present links. The hash covers the
-- table's identity and those links, so a table with other links has no row.
CREATE TABLE screened_links (
  links_hash text PRIMARY KEY,
  table_name text NOT NULL
);

-- When such a search last found more of the person's records than the writes had counted.
ALTER TABLE erasure_returns ADD COLUMN found_at timestamptz;
