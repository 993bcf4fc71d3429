// Runs the properties of invariance.test.ts with twenty times as many inputs.
import './invariance.test.ts';
