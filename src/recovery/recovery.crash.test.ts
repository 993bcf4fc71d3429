// Runs the tests of recovery.pg.test.ts, including the long ones that `npm test` leaves out.
import './recovery.pg.test.ts';
