/** Runs the sample applications of {@code tests/apps} as processes. */
@NullMarked
package io.paceline.system.applications;

import org.jspecify.annotations.NullMarked;
