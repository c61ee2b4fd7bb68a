/** Syncs the services in a member's registry to Consul. */
@NullMarked
package io.paceline.consul.sync;

import org.jspecify.annotations.NullMarked;
