/** The fault-injection test: its command line, the faults, and the nemesis that injects them. */
@NullMarked
package io.paceline.faults;

import org.jspecify.annotations.NullMarked;
