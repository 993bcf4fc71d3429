// Runs the tests of rollback.pg.test.ts, including the long ones that `npm test` leaves out.
import './rollback.pg.test.ts';
