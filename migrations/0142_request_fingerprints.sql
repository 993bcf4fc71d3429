-- A request's fingerprint has other fields. The windows that were fetched with a pipeline's latest request lose theirs,
-- so that its next run gives them the new one. All others stay outdated, and so do all windows of a pipeline whose
-- edit a worker has seen but not yet fetched with.
UPDATE pipeline_sets s SET fetched_as = NULL
FROM (SELECT DISTINCT ON (pipeline) pipeline, fetched_as FROM pipeline_sets WHERE fetched_as IS NOT NULL
      ORDER BY pipeline, opened_at DESC) latest
WHERE (s.pipeline, s.fetched_as) = (latest.pipeline, latest.fetched_as)
  AND NOT EXISTS (
    SELECT FROM pipeline_silver p WHERE p.pipeline = s.pipeline AND p.compared_request IS NOT NULL
      AND split_part(p.compared_request, ' ', 1) NOT IN (
        SELECT fetched_as FROM pipeline_sets WHERE pipeline = p.pipeline AND fetched_as IS NOT NULL));

ALTER TABLE pipeline_silver DROP COLUMN compared_request;

-- The hashes of erased records include their table's name. This is that name, if the table was renamed since.
ALTER TABLE erased_records ADD COLUMN hashed_in text;
