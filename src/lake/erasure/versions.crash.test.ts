// Runs the tests of versions.pg.test.ts, including the long ones that `npm test` leaves out.
import './versions.pg.test.ts';
