// Runs the tests of cutover.pg.test.ts, including the long ones that `npm test` leaves out.
import './cutover.pg.test.ts';
