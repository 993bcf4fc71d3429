-- The installation's time zone at a model's last build. Earlier releases built every model in UTC, unless it named a zone.
ALTER TABLE sql_models ADD COLUMN zone text NOT NULL DEFAULT 'UTC';

-- The tables from before there was such a zone. What depends on it waits for them until LASTRO_ZONE is set.
CREATE TABLE tables_before_zone (table_name text PRIMARY KEY);
INSERT INTO tables_before_zone SELECT DISTINCT table_namespace || '.' || table_name FROM iceberg_tables;
