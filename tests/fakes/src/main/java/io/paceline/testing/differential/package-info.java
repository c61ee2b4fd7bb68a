/** The workload generator, the servers and the checker of the differential test. */
@NullMarked
package io.paceline.testing.differential;

import org.jspecify.annotations.NullMarked;
