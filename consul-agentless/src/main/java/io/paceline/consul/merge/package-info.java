/** Merges gossip's catalog with Consul's, and corrects Consul's copies of members' instances. */
@NullMarked
package io.paceline.consul.merge;

import org.jspecify.annotations.NullMarked;
