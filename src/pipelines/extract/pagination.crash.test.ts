// Runs the tests of pagination.pg.test.ts, including the long ones that `npm test` leaves out.
import './pagination.pg.test.ts';
