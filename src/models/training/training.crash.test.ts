// Runs the tests of training.pg.test.ts, including the long ones that `npm test` leaves out.
import './training.pg.test.ts';
