-- compatible
-- Lake rows under a legal hold, the notice of an erasure in a query or draft, and the search by e-mail address.

-- The changes of a table that were searched for held rows, so that maintenance reads each only once.
CREATE TABLE held_row_searches (
  table_uuid text PRIMARY KEY,
  -- A hash of the holds and table rules of that search.
  rules_hash text NOT NULL,
  -- Pairs of snapshot ids.
  changes    text[] NOT NULL
);

-- When an erasure last changed the record. Its owner is told until they save it again.
ALTER TABLE saved_analyses ADD COLUMN redacted_at timestamptz;
ALTER TABLE mandate_drafts ADD COLUMN redacted_at timestamptz;

CREATE INDEX pessoas_mandato_por_email ON pessoas_mandato (lower(email)) WHERE email IS NOT NULL;
