// Runs the tests of portal.chromium.test.ts, but with accessibility checks of every page and state in both
// themes and both screen widths.
import './portal.chromium.test.ts';
