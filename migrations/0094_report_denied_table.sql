-- compatible
-- The lake table that a failed report's requester may not read.
ALTER TABLE relatorios ADD COLUMN tabela_negada text;
