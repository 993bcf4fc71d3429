// Runs the tests of promotion.pg.test.ts, including the long ones that `npm test` leaves out.
import './promotion.pg.test.ts';
