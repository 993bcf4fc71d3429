-- compatible
-- The code and params of the mistake in a failed report's query.
ALTER TABLE relatorios ADD COLUMN erro_consulta jsonb;
