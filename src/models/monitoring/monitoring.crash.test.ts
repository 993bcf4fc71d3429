// Runs the tests of monitoring.pg.test.ts, including the long ones that `npm test` leaves out.
import './monitoring.pg.test.ts';
