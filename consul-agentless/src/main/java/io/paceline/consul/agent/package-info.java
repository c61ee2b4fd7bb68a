/** Uses Paceline's agents for a process that is not a member: it reads and registers there. */
@NullMarked
package io.paceline.consul.agent;

import org.jspecify.annotations.NullMarked;
