-- A lake table's masks and declared personal columns, as Iceberg table properties. The row outlives the table, so that
-- a table which is created again after a drop or a restore gets them back.
CREATE TABLE table_protections (
  table_name text PRIMARY KEY,
  properties jsonb NOT NULL,
  changed_at timestamptz NOT NULL DEFAULT clock_timestamp()
);

CREATE TRIGGER journal AFTER INSERT OR UPDATE ON table_protections
  FOR EACH ROW EXECUTE FUNCTION journal_row('lake.protection');
