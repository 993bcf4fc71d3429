-- The pipelines whose `run --refill` has not succeeded yet, so that later runs repeat it.
CREATE TABLE pipeline_refills (
  pipeline text PRIMARY KEY,
  -- A run that began before a newer request must not end that request.
  request_id uuid NOT NULL DEFAULT gen_random_uuid()
);
