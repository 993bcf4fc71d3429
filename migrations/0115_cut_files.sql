-- compatible
-- Whether a loaded file's last row had no line ending and was quarantined. Null if an earlier release loaded it.
ALTER TABLE loaded_files ADD COLUMN ends_mid_row boolean;
