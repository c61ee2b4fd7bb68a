/** Syncs the services in a member's registry to Consul. */
@NullMarked
package io.paceline.consul.internal.sync;

import org.jspecify.annotations.NullMarked;
