/** The facts recorded during a run for the checker to verify. */
@NullMarked
package io.paceline.faults.history;

import org.jspecify.annotations.NullMarked;
