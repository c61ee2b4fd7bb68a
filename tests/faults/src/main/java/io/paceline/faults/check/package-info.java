/** The guarantees of docs/explanation/guarantees.md, as pure functions of a recorded history. */
@NullMarked
package io.paceline.faults.check;

import org.jspecify.annotations.NullMarked;
