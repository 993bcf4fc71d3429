-- Each log event once, although Firehose may deliver it in several files.
-- key: id
SELECT
  payload ->> '$.id' AS id,
  epoch_ms(CAST(payload ->> '$.timestamp' AS BIGINT)) AT TIME ZONE 'UTC' AS logged_at,
  payload ->> '$.logGroup' AS log_group,
  payload ->> '$.logStream' AS log_stream,
  payload ->> '$.message.level' AS level,
  -- The whole document, because extracting a JSON message would round its numbers.
  document
FROM events
QUALIFY row_number() OVER (PARTITION BY id ORDER BY ingested_at, object_key, position) = 1
