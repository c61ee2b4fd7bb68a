/** Tests the launcher, the packages, the image and the release that {@code deploy} builds. */
@NullMarked
package io.paceline.system.deploy;

import org.jspecify.annotations.NullMarked;
