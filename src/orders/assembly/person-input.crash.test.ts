// Runs the properties of `person-input.test.ts` with twenty times as many inputs.
import './person-input.test.ts';
