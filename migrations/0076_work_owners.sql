-- compatible
-- Owners of proposals and reviews, drafts, and the authorisations that wait for an order's reviewer.

-- What a person could do at their last sign-in, so that work can be handed to them. Clients have no scopes here.
ALTER TABLE usuarios_portal ADD COLUMN staff_scopes text[], ADD COLUMN staff_areas text[];

ALTER TABLE alteracoes_mandato
  -- NULL: the author.
  ADD COLUMN owner text,
  -- Everybody but the author who has owned the proposal, or wrote the one that it resubmits. None of them may approve it.
  ADD COLUMN contributors text[] NOT NULL DEFAULT '{}',
  ADD COLUMN resubmits text COLLATE "C";

CREATE CONSTRAINT TRIGGER forbid_rollback_contributors AFTER INSERT OR UPDATE OF contributors ON alteracoes_mandato
  INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.situacao = 'pending' AND NEW.contributors <> '{}')
  EXECUTE FUNCTION forbid_rollback_before(74);

CREATE TABLE mandate_drafts (
  owner    text NOT NULL,
  name     text NOT NULL,
  title    text NOT NULL,
  page     text NOT NULL,
  content  text NOT NULL,
  saved_at timestamptz NOT NULL,
  PRIMARY KEY (owner, name)
);

CREATE TABLE review_owners (
  envelope_id text COLLATE "C" PRIMARY KEY REFERENCES envelopes ON DELETE CASCADE,
  owner       text NOT NULL
);

-- The file itself is a document of one of the order's parties, in documentos_mandato.
CREATE TABLE order_authorisations (
  envelope_id text COLLATE "C" NOT NULL REFERENCES envelopes ON DELETE CASCADE,
  sha256      text NOT NULL,
  PRIMARY KEY (envelope_id, sha256)
);
