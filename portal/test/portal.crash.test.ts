// Runs the tests of the portal in Chromium, including the long ones that `npm test` leaves out, with
// accessibility checks of every page and state in both themes and both screen widths.
import './first-run.chromium.test.ts';
import './portal.chromium.test.ts';
