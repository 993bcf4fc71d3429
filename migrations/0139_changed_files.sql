-- What a later load needs to tell how a loaded file has changed. Both are null if an earlier release loaded it.
ALTER TABLE loaded_files ADD COLUMN bytes bigint;
-- The names of the data files that were written with the file's rows. Null if they also have other rows.
ALTER TABLE loaded_files ADD COLUMN data_files jsonb;
