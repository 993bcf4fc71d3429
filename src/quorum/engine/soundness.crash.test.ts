// Runs the properties of soundness.test.ts with twenty times as many inputs.
import './soundness.test.ts';
