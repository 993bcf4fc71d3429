// Runs the tests of over-time.pg.test.ts, including the long ones that `npm test` leaves out.
import './over-time.pg.test.ts';
