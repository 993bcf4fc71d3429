// Runs the same tests, but `inaccessible` checks every page and state in both themes and both widths.
import './portal.chromium.test.ts';
