-- compatible
-- Release 0.4.0 ignores an order's `guarantorDetails`, so it would decide the order again without the spouse.
CREATE CONSTRAINT TRIGGER forbid_rollback_guarantor_details AFTER INSERT ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.pedido ? 'guarantorDetails') EXECUTE FUNCTION forbid_rollback_before(62);
