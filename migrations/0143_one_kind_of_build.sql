-- Every derived table is built by runs of the kind 'transform', whose subject is the table.
UPDATE runs SET kind = 'transform', subject = 'gold.' || subject, input = jsonb_build_object('table', 'gold.' || subject)
WHERE kind = 'gold';

-- No run of these kinds follows, so their alerts end. A table that still fails gets a failed run of its own.
UPDATE runs SET details = details || '{"isRetired": true}' WHERE kind IN ('pipeline_gold', 'domains') AND state = 'failed';

DO $$
BEGIN
  IF to_regclass('pgboss.job') IS NOT NULL THEN
    DELETE FROM pgboss.job WHERE name IN ('pipeline_gold', 'pipeline_gold_dead', 'domains', 'domains_dead');
  END IF;
END $$;
