-- compatible
-- What has been part of this installation, so that a process can tell "gone" from "never there".
CREATE TABLE installation_parts (
  part text PRIMARY KEY
);

-- Every API and worker of an earlier release served the desk.
INSERT INTO installation_parts SELECT 'desk' WHERE EXISTS (SELECT FROM metric_readings) OR EXISTS (SELECT FROM envelopes);

-- When `lastro worker --once` last began a schedule's job that it completed.
CREATE TABLE schedule_passes (
  queue text NOT NULL,
  key text NOT NULL,
  started_at timestamptz NOT NULL,
  PRIMARY KEY (queue, key)
);
