-- compatible
-- An edit rechecks only the signed orders that it can affect, and an upgrade ends no order.

-- The new version of the stored company or person. Null: some other change, which may reach back any length of time.
ALTER TABLE mudancas_a_propagar ADD COLUMN versao integer;

CREATE OR REPLACE FUNCTION propagar_mandatos() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO mudancas_a_propagar (documento, versao) SELECT chave, versao FROM novas WHERE tipo IN ('companies', 'people');
  RETURN NULL;
END
$$;

-- Orders whose verdict a new release changed and no reviewer has confirmed, with the company concerned, or ''.
CREATE VIEW orders_held_by_upgrade AS
SELECT envelope_id, area_id, (recorded_hold->>'since')::timestamptz AS since,
  coalesce((SELECT p->>'document' FROM json_array_elements(held_parties) p
    WHERE p->>'type' = 'company' AND p->>'verdict' <> 'quorum' LIMIT 1), '') AS cnpj
FROM order_states WHERE recorded_hold IS NOT NULL AND recorded_hold ? 'isFromUpgrade';
