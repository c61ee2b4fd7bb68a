/** What the tests of all modules share: the two suites, real programs, certificates and ports. */
@NullMarked
package io.paceline.testing;

import org.jspecify.annotations.NullMarked;
