// Runs the compatibility tests on a description of the public interface that is generated from the code,
// instead of on the files in surface/current.
import './surface.test.ts';
