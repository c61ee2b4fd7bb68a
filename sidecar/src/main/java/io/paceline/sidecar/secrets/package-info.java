/** The token that proves to the agent that a command runs as the agent's owner. */
@NullMarked
package io.paceline.sidecar.secrets;

import org.jspecify.annotations.NullMarked;
