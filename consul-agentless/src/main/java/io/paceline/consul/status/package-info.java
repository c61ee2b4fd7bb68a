/** What is known of Consul and of the gossip cluster beside it: failures, freshness, members. */
@NullMarked
package io.paceline.consul.status;

import org.jspecify.annotations.NullMarked;
