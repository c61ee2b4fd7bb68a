/** The facts that a run records for the checker. */
@NullMarked
package io.paceline.faults.history;

import org.jspecify.annotations.NullMarked;
