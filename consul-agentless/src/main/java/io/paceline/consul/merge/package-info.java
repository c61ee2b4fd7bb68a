/** Merges the gossip and Consul catalogs, using gossip to correct outdated Consul entries. */
@NullMarked
package io.paceline.consul.merge;

import org.jspecify.annotations.NullMarked;
