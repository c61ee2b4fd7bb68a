/** The differential test's workload generator, servers and result checker. */
@NullMarked
package io.paceline.testing.differential;

import org.jspecify.annotations.NullMarked;
