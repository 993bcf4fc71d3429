-- How a version compared with the champion at its training. Until now, only the texts in `objections` said that.
ALTER TABLE model_versions
  -- Whether there was a champion that the training could not compare it with.
  ADD COLUMN lacked_comparison boolean NOT NULL DEFAULT false,
  -- What the comparison objected to, for a version whose training did not store the comparison itself.
  ADD COLUMN comparison_objections jsonb NOT NULL DEFAULT '[]';

ALTER TABLE model_versions DISABLE TRIGGER model_versions_append_only;
UPDATE model_versions SET
  lacked_comparison = objections ? 'it could not be compared with the champion when it was trained',
  comparison_objections = (
    SELECT coalesce(jsonb_agg(jsonb_build_object('code', 'recorded', 'text', wording) ORDER BY place), '[]')
    FROM jsonb_array_elements_text(objections) WITH ORDINALITY AS stored (wording, place)
    WHERE wording ~ 'than the champion|no good or no bad');
ALTER TABLE model_versions ENABLE TRIGGER model_versions_append_only;
