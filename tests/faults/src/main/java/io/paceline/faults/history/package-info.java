/** What a run records: the facts that the checker judges. */
@NullMarked
package io.paceline.faults.history;

import org.jspecify.annotations.NullMarked;
