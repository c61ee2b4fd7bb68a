/** The system under test: hosts, their processes, the applications on them, and clients. */
@NullMarked
package io.paceline.faults.testbed;

import org.jspecify.annotations.NullMarked;
