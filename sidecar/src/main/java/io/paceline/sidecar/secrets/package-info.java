/** The owner token, which lets a command prove that it is running as the same user as the agent. */
@NullMarked
package io.paceline.sidecar.secrets;

import org.jspecify.annotations.NullMarked;
