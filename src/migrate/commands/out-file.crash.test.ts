// Runs the tests of out-file.pg.test.ts, including the long ones that `npm test` leaves out.
import './out-file.pg.test.ts';
