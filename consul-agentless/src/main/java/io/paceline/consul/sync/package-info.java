/** Keeps the services of a member's registry registered in Consul. */
@NullMarked
package io.paceline.consul.sync;

import org.jspecify.annotations.NullMarked;
