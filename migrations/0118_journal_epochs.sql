-- compatible
-- The journal records each new epoch, so that a database that is restored to an earlier time does not reuse its number.
CREATE TRIGGER journal AFTER INSERT ON epocas FOR EACH ROW EXECUTE FUNCTION journal_row('desk.epoch');
