-- compatible
-- A reviewer's rejection of a signed file: who, when and why.
ALTER TABLE documentos_assinados ADD COLUMN recusa jsonb;
