/**
 * Checks the guarantees in docs/specification.md. Each check is a pure function of a recorded
 * history.
 */
@NullMarked
package io.paceline.faults.check;

import org.jspecify.annotations.NullMarked;
