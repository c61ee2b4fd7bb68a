/** Tests the launcher, packages, Docker image and release artifacts built from {@code deploy}. */
@NullMarked
package io.paceline.system.deploy;

import org.jspecify.annotations.NullMarked;
