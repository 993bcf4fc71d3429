-- compatible
-- People who could sign an order until a new decision left them out. Its history and reports still name them.
CREATE TABLE former_signers (
  envelope_id text NOT NULL REFERENCES envelopes ON DELETE CASCADE,
  pessoa_id   text NOT NULL,
  parte       integer NOT NULL,
  documento   text NOT NULL,
  nome        text,
  PRIMARY KEY (envelope_id, pessoa_id)
);
CREATE INDEX former_signers_by_document ON former_signers (documento);
