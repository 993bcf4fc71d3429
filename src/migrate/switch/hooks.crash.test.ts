// Runs the tests of hooks.pg.test.ts, including the long ones that `npm test` leaves out.
import './hooks.pg.test.ts';
