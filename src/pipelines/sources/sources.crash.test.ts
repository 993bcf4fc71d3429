// Runs the tests of sources.pg.test.ts, including the long ones that `npm test` leaves out.
import './sources.pg.test.ts';
