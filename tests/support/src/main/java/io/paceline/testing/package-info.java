/** Shared test utilities: suites, external programs, certificates and ports. */
@NullMarked
package io.paceline.testing;

import org.jspecify.annotations.NullMarked;
