-- The hashes of people's codes include the name of the table that issues them, so they go on using its first name.
CREATE TABLE renamed_tables (table_name text PRIMARY KEY, first_name text NOT NULL);
