-- The portal's form that a proposal came from, as JSON, so that a rejected proposal reopens in it. Approval clears it.
ALTER TABLE alteracoes_mandato ADD COLUMN form text;
