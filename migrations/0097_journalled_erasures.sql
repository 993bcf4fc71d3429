-- compatible
-- Up to release 0.5.0, only the journal recorded whom an erasure was about. A segment that an earlier release may have
-- written is read once, to start suppressions for those people.
ALTER TABLE journal_segments ADD COLUMN may_have_old_erasures boolean NOT NULL DEFAULT true;
