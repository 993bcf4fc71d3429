// Runs the same tests on the surface as generated from the code, instead of the files in surface/current.
import './surface.test.ts';
