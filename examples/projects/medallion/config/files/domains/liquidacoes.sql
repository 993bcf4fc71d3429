-- key: id
-- partition: dia
SELECT payload ->> '$.id' AS id,
       CAST(payload ->> '$.dia' AS DATE) AS dia,
       CAST(payload ->> '$.valor' AS DECIMAL(18, 2)) AS valor
FROM events
-- A producer may send an event twice, even with another day.
QUALIFY row_number() OVER (PARTITION BY id ORDER BY kafka_offset DESC) = 1
