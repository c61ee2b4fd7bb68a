/** Lets a non-member process discover and register services through Paceline agents. */
@NullMarked
package io.paceline.consul.internal.agent;

import org.jspecify.annotations.NullMarked;
