// Runs the tests of growth.pg.test.ts, including the long ones that `npm test` leaves out.
import './growth.pg.test.ts';
