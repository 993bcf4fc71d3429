-- compatible
-- The journal also records the contract of each new order, by which its area finds the order if a restore loses it.
CREATE OR REPLACE FUNCTION journal_placed_orders() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.placed', jsonb_strip_nulls(jsonb_build_object(
    'orders', jsonb_object_agg(envelope_id, area_id),
    'contracts', jsonb_object_agg(envelope_id, contrato_id) FILTER (WHERE contrato_id IS NOT NULL)))
  FROM placed HAVING count(*) > 0;
  RETURN NULL;
END $$;
