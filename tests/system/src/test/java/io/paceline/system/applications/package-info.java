/** Runs the sample applications in {@code tests/apps} as separate processes. */
@NullMarked
package io.paceline.system.applications;

import org.jspecify.annotations.NullMarked;
