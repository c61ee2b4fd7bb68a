/** Decides which member carries an instance between gossip and Consul, and marks its origin. */
@NullMarked
package io.paceline.consul.mirror;

import org.jspecify.annotations.NullMarked;
