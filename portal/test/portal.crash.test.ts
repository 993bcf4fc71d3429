// Runs the tests of portal.chromium.test.ts, including the long ones that `npm test` leaves out, with
// accessibility checks of every page and state in both themes and both screen widths.
import './portal.chromium.test.ts';
