// Runs the tests of jobs.pg.test.ts, including the long ones that `npm test` leaves out.
import './jobs.pg.test.ts';
