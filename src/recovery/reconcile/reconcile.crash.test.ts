// Runs the tests of reconcile.pg.test.ts, including the long ones that `npm test` leaves out.
import './reconcile.pg.test.ts';
