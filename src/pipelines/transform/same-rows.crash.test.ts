// Runs the tests of same-rows.pg.test.ts, including the long ones that `npm test` leaves out.
import './same-rows.pg.test.ts';
