// Runs the tests of server-features.pg.test.ts, including the long ones that `npm test` leaves out.
import './server-features.pg.test.ts';
